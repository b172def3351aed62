# Searches scripts, views and specs for features that Windows PowerShell 5.1 lacks. It needs a parser that knows these features.

BeforeAll {
    $root = Convert-Path "$PSScriptRoot/../../.."

    # A script block as the predicate would take seconds for all files.
    function Find-Node($Ast, [string] $TypeName) {
        $type = [type] "Management.Automation.Language.$TypeName"
        $Ast.FindAll([type].GetMethod('IsInstanceOfType').CreateDelegate([Func[object, bool]], $type), $true)
    }

    # Returns the parts of a script that keep Windows PowerShell from parsing the whole file.
    function Find-NewSyntax($Ast) {
        Find-Node $Ast TernaryExpressionAst
        Find-Node $Ast PipelineChainAst
        @(Find-Node $Ast BinaryExpressionAst).Where{ $_.Operator -eq 'QuestionQuestion' }
        @(Find-Node $Ast AssignmentStatementAst).Where{ $_.Operator -eq 'QuestionQuestionEquals' }
        @(Find-Node $Ast MemberExpressionAst; Find-Node $Ast IndexExpressionAst).Where{ $_.NullConditional -or $_.GenericTypeArguments }
        @(Find-Node $Ast NamedBlockAst).Where{ $_.BlockKind -eq 'Clean' }
        @(Find-Node $Ast PipelineAst).Where{ $_.Background -or ($_.Extent.Text -match '\n\s*\|' -and (Test-LeadingPipe $_)) }
        @(Find-Node $Ast ConstantExpressionAst).Where{ $_.Value -isnot [string] -and $_.Extent.Text -match '^-?(0b|\d+(u|y|s|n))' }
    }

    # True if a pipeline continues with a line that starts with the pipe symbol.
    function Test-LeadingPipe($Pipeline) {
        [bool] ($Pipeline.PipelineElements | Select-Object -Skip 1 |
                Where-Object { $_.Extent.StartScriptPosition.Line.Substring(0, $_.Extent.StartColumnNumber - 1) -match '^\s*\|\s*$' })
    }

    # Returns the parts of a script that fail or mean something else when Windows PowerShell runs them.
    function Find-NewBehavior($Ast) {
        $parameters = '^(ForEach-Object .*Parallel|(Get|Set|Add)-Content .*AsByteStream|ConvertFrom-Json .*(AsHashtable|Depth)' +
            '|ConvertTo-Json .*AsArray|Split-Path .*(LeafBase|Extension)|Sort-Object .*(Stable|Top)|Start-Sleep .*Duration|Join-String|Test-Json|Convert(To|From)-CliXml)'
        foreach ($command in Find-Node $Ast CommandAst) {
            $elements = $command.CommandElements
            if ("$($command.GetCommandName()) $($elements.ParameterName)" -match $parameters) { $command }
            elseif ($command.GetCommandName() -eq 'Join-Path' -and $elements.Count -gt 3 -and -not "$($elements.ParameterName)".Trim()) { $command }
        }
        @(Find-Node $Ast StringConstantExpressionAst; Find-Node $Ast ExpandableStringExpressionAst).Where{
            $_.StringConstantType -notlike 'Single*' -and $_.Extent.Text.Replace('``', '') -cmatch '`(e|u\{)'
        }
    }

    # True if a node is inside of a spec that Windows PowerShell does not run.
    function Test-Excluded($Node) {
        for (; $Node; $Node = $Node.Parent) {
            if ($Node -isnot [Management.Automation.Language.CommandAst] -or $Node.GetCommandName() -notin 'Describe', 'Context', 'It') { continue }
            if ("$($Node.CommandElements | Select-Object -SkipLast 1)" -match '-Tag (\w+, )*(Core|Unix|Linux|OnlyOnWine)\b') { return $true }
        }
    }

    function Get-Problem([string] $Text) {
        $errors = $null
        $ast = [Management.Automation.Language.Parser]::ParseInput($Text, [ref] $null, [ref] $errors)
        # The setup of a file does not run if all its specs are excluded.
        $groups = @(Find-Node $ast CommandAst).Where{ $_.GetCommandName() -eq 'Describe' }
        $runs = -not $groups -or $groups.Where{ -not (Test-Excluded $_) }
        @($errors; Find-NewSyntax $ast; if ($runs) { Find-NewBehavior $ast | Where-Object { -not (Test-Excluded $_) } }) |
            ForEach-Object { "line $($_.Extent.StartLineNumber): $($_.Extent.StartScriptPosition.Line.Trim())" }
    }

    function Get-Script([string[]] $Folder) {
        Get-ChildItem ($Folder -replace '^', "$root/") -File | Where-Object Extension -In .ps1, .psm1, .psd1
    }
}

Describe 'The search for features that Windows PowerShell lacks' -Tag Core {
    It 'finds <_>' -ForEach @(
        '$a ? 1 : 2', 'a && b', '"$($a ?? 1)"', '$a ??= 1', '${a}?.b', '${a}?[0]', '$a.Get[int]()', 'function f { end { } clean { } }', 'a &'
        "a`n  | b", '1u', '0b11', '"`e[0m"', '"$a`u{e4}"', '1 | ForEach-Object -Parallel { }', 'Join-Path a b c', 'It a -Tag Core { $a ? 1 : 2 }'
    ) {
        Get-Problem $_ | Should -Not -BeNullOrEmpty
    }

    It 'accepts <_>' -ForEach '''a && b `e''', 'a | ? b', 'It a -Tag Extended, Core { "`e" }' {
        Get-Problem $_ | Should -BeNullOrEmpty
    }
}

Describe 'Windows PowerShell can run' -Tag Core {
    It '<Name>' -ForEach @(
        @{ Name = 'the scripts of the module'; Folder = 'PSModule', 'PSModule/Startup', 'PSModule/Kv.Extension', 'PSModule/Remote/Steps' }
        @{ Name = 'the scripts of the repository'; Folder = 'scripts', 'scripts/dev', 'tests/Support/Harness' }
    ) {
        $files = Get-Script $Folder
        $files.Count | Should -BeGreaterThan 5
        foreach ($file in $files) { Get-Problem (Get-Content $file -Raw) | Should -BeNullOrEmpty -Because $file.Name }
    }

    It 'the specs' -Tag Extended {
        $files = Get-Script tests/EndToEnd/Pester
        $files.Name | Should -Contain common.ps1
        $files | ForEach-Object { @(Get-Problem (Get-Content $_ -Raw)) -replace '^', "$($_.Name), " } | Out-String -Width 999 | Should -BeNullOrEmpty
    }

    It 'all files, although it reads those without a byte order mark as ANSI' {
        Get-Script scripts, scripts/dev, PSModule, PSModule/Startup, PSModule/Kv.Extension, PSModule/Remote/Steps, tests/Support/Harness, tests/EndToEnd/Pester |
            Where-Object { [Text.Encoding]::UTF8.GetString([IO.File]::ReadAllBytes($_)) -cmatch '(?s)\A(?!\uFEFF).*?[^\x00-\x7f]' } |
            ForEach-Object Name | Should -BeNullOrEmpty
    }
}
