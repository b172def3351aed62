# Checks the scripts for features that stock macOS and Windows lack.

BeforeAll { $scripts = Convert-Path "$PSScriptRoot/../../../scripts" }

Describe 'Shell scripts for macOS' {
    It 'use nothing like <Example>' -ForEach @(
        # macOS has bash 3.2.
        @{ Example = 'declare -A pid'; Pattern = '\b(declare|local|typeset) -\w*[Aglnu]' }
        @{ Example = 'mapfile lines'; Pattern = '\b(mapfile|readarray|coproc|wait -n|globstar|lastpipe|inherit_errexit|BASHPID|EPOCH\w+)\b' }
        @{ Example = 'a |& b'; Pattern = '\|&|&>>|;&|\[ -v |exec \{|\$\{\w+(\[.\])?([,^@]|\[-)' }
        # Its tools come from BSD.
        @{ Example = 'flock 9'; Pattern = '(?<![-\w])(flock|setsid|timeout|nproc|realpath|tac|shuf|sha\d+sum|md5sum|getent|wget)\b|/proc/' }
        @{ Example = 'tar -c --sort=name'; Pattern = '--(sort|owner|group|mtime|transform)=|\b(cp|mv|rm|ln|ls|mkdir|mktemp|sed|date|head|cut) (-\w+ )*--\w' }
        @{ Example = 'sed -i s/a/b/'; Pattern = '\b(sed -\w*[iz]|readlink -[efm]|stat -c|date (-u )?-d|grep -\w*P|(cp|mv|ln) -\w*[tT]|install -D|base64 -w|head -n -)| -printf |%N' }
    ) {
        $Example | Should -MatchExactly $Pattern
        $forLinux = 'install.sh', 'install-service.sh', 'publish-release.sh', 'release.sh', 'sign-release.sh', 'torture.sh'
        $files = Get-ChildItem $scripts -Recurse -Filter *.sh | Where-Object Name -NotIn $forLinux
        $files.Name | Should -Contain build.sh
        # A line may use a feature after checking for it.
        $files | Select-String $Pattern -CaseSensitive | Where-Object Line -NotMatch '^\s*(#|if command -v |\*GNU\*\))' | Should -BeNullOrEmpty
    }
}

Describe 'For Windows PowerShell 5.1' {
    It '<_>.ps1 is ASCII, and has no newer operators or variables' -ForEach @(
        'build', 'install-service', 'run-cluster', 'run-node', 'test'
        (Get-ChildItem "$PSScriptRoot/../../../PSModule/Remote/Steps").BaseName -replace '^', '../PSModule/Remote/Steps/'
    ) {
        $text = Get-Content "$scripts/$_.ps1" -Raw
        $text | Should -Not -Match '[^\x00-\x7f]|\$Is(Windows|Linux|MacOS)\b'
        $tokens = $null
        $null = [System.Management.Automation.Language.Parser]::ParseInput($text, [ref] $tokens, [ref] $null)
        $tokens | Where-Object Kind -Match '^(AndAnd|OrOr|Question)' | Should -BeNullOrEmpty
    }
}
