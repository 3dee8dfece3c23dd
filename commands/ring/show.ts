/** `conclave ring show`. */
import { RingCommand, ringFlags } from '../../src/ui/cli/ring/ring-command.js';
import { formatRing, type ShownRing, showRing } from '../../src/ui/cli/ring/show-text.js';
import { glyphsFor } from '../../src/ui/terminal/glyphs.js';

export default class RingShow extends RingCommand {
  static override summary = 'Draw the ring and the share of each node.';
  static override description =
    'Draws a circle in which each character shows the owner of that part of the ring. Then lists the exact share of each node, and how even the shares are. "conclave ring diff --to" reads what --json prints.';
  static override examples = [
    '<%= config.bin %> ring show',
    '<%= config.bin %> ring show --nodes a,b,c:2 --virtual-nodes 20',
    '<%= config.bin %> ring show --nodes a,b,c --json > ring.json',
  ];

  static override flags = ringFlags;

  async run(): Promise<ShownRing> {
    const { flags } = await this.parse(RingShow);
    const ring = this.ring(flags);
    const shown = showRing(ring);
    this.print(formatRing(ring, shown, glyphsFor(process.env), this.paint));
    return shown;
  }
}
