# Completion of conclave for PowerShell. "conclave autocomplete" writes this file.

Register-ArgumentCompleter -Native -CommandName conclave -ScriptBlock {
  param($word, $command, $cursor)
  $program = Get-Command $command.GetCommandName() -CommandType Application -ErrorAction Ignore | Select-Object -First 1
  # The name may be an alias or a function. Then the installation that wrote this file answers.
  if (-not $program) { $program = @INSTALLED@ }
  # The text of the command lacks the spaces at its end.
  $length = $cursor - $command.Extent.StartOffset
  $typed = $command.Extent.Text.PadRight($length).Substring(0, $length)
  # If there are no words, PowerShell completes files.
  & $program __complete powershell $typed 2>$null | Select-Object -Skip 1 | ForEach-Object {
    $text, $description = $_ -split "`t"
    # PowerShell replaces only the last item of a list.
    if (-not $word.Contains(',')) { $text = $text -replace '.*,' }
    [System.Management.Automation.CompletionResult]::new($text, $text, 'ParameterValue', $description)
  }
}
