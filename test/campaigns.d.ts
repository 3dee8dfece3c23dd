export const CAMPAIGNS_ONLY: readonly string[];
