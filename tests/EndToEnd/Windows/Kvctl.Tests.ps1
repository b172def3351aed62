Describe 'kvctl on Windows' {
    BeforeAll {
        . "$PSScriptRoot/../Pester/common.ps1"
        Add-Type -Path "$PSScriptRoot/TestConsole.cs"
        $null = Connect-SpecCluster
        $kvctl = Convert-Path "$PSScriptRoot/../../../artifacts/kvnode/kvctl.exe"
        $flags = @("--endpoints=$((Get-KvNode spec-n1).ClientUrl)")
        $text = "gr`u{fc}n-`u{416}`u{20ac}"
        Set-KvKey text $text

        # Like npm, the batch file forwards its arguments, and has a script for Unix next to it.
        $tools = New-Item -ItemType Directory "$TestDrive/my tools"
        Set-Content "$tools/forward.cmd" "@`"$kvctl`" $flags %*"
        Set-Content "$tools/forward" '#!/bin/sh'
        Set-Content "$tools/fail.bat" '@exit /b 7'
        $savedPath = $env:PATH
        $env:PATH = "$tools;$env:PATH"
    }

    AfterAll { $env:PATH = $savedPath }

    It 'shows non-ASCII text on a console, and enables colors' {
        $screen = [TestConsole]::Run($kvctl, $flags + ('get', 'text', '--color=always'), '')
        $screen.Item1 | Should -MatchExactly $text
        $virtualTerminalProcessing = 4
        $screen.Item2 -band $virtualTerminalProcessing | Should -Not -Be 0
    }

    It 'shows non-ASCII text in errors' {
        [TestConsole]::Run($kvctl, $flags + $text, '').Item1 | Should -MatchExactly $text
    }

    It 'reads non-ASCII text from a console, up to Ctrl+Z' {
        $null = [TestConsole]::Run($kvctl, $flags + ('put', 'typed'), "$text`r`u{1a}`r")
        (Get-KvKey typed).Value | Should -BeExactly "$text`r`n"
    }

    It 'writes UTF-8 to a pipe, and stops watching when its reader has closed' {
        $start = [System.Diagnostics.ProcessStartInfo]::new($kvctl, [string[]] ($flags + ('watch', 'text', "--rev=$((Get-KvKey text).ModRevision)")))
        $start.RedirectStandardOutput = $true
        $start.StandardOutputEncoding = [System.Text.Encoding]::UTF8
        $watch = [System.Diagnostics.Process]::Start($start)
        try {
            1..3 | ForEach-Object { $watch.StandardOutput.ReadLine() } | Should -BeExactly 'PUT', 'text', $text
            $watch.StandardOutput.Close()
            Set-KvKey text $text
            Wait-Spec { $watch.HasExited }
            $watch.ExitCode | Should -Be 141
        }
        finally { $watch.Kill() }
    }

    It 'finds a .cmd program, and passes it <_> as text' -ForEach 'a&b|c>d^e (f)', 'say "a & b" \"c\', '100% %OS% !OS!' {
        & $kvctl @flags lock --ttl=120 batch '--' forward put argument $_ | Should -Be OK
        (Get-KvKey argument).Value | Should -BeExactly $_
    }

    It 'returns the exit code of a batch file' {
        $null = & $kvctl @flags lock --ttl=120 batch "$tools/fail" 2>&1
        $LASTEXITCODE | Should -Be 7
    }

    It 'rejects a line break, which would cut the command' {
        "$(& $kvctl @flags lock --ttl=120 batch forward "a`nb" 2>&1)" | Should -Match 'cannot contain line breaks'
    }

    It 'connects with a client certificate in PEM files, as does kvnode' -Tag NotOnWine {
        $kvnode = Join-Path (Split-Path $kvctl) kvnode.exe
        $null = New-KvCertificate "$TestDrive/ca.crt" -Authority
        $null = New-KvCertificate "$TestDrive/client.crt" -SignedBy "$TestDrive/ca.crt" -CommonName client
        $node = New-KvCluster pem -Count 1 -Tls
        try {
            $node | Start-KvNode -NoWait -ArgumentList '--client-cert-auth', "--trusted-ca-file=$TestDrive/ca.crt"
            Wait-Spec { Test-Port ([uri] $node.ClientUrl).Port }
            $tls = "--endpoints=$($node.ClientUrl)", "--cacert=$($node.CACertificateFile)", "--cert=$TestDrive/client.crt", "--key=$TestDrive/client.key"
            & $kvctl @tls put k v | Should -Be OK
            $null = & $kvnode snapshot save "$TestDrive/saved.db" @tls
            "$TestDrive/saved.db" | Should -Exist
        }
        finally { Remove-KvCluster pem -Force -Confirm:$false }
    }
}
