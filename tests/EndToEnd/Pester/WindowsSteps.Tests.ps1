# Runs the steps of Update-KvCluster as on Windows. The stand-ins for the commands of Windows are functions of a module, like the real
# ones, so they do not see the preference variables of the step.

BeforeAll {
    $service = "$((Get-Module Kv).ModuleBase)/service"
    $steps = (Get-Content "$service/machine.ps1", "$service/steps-*.ps1") -join "`n"
    $standIns = {
        param($Windows)
        function Invoke-CimMethod { [CmdletBinding()] param($ClassName, $MethodName, $Arguments) Write-Error 'WMI is blocked' -ErrorAction Ignore }
        function Get-Service { [CmdletBinding()] param($Name) @{ Status = 'Running' } }
        function New-ScheduledTaskAction { }
        function New-ScheduledTaskSettingsSet { }

        function Register-ScheduledTask {
            [CmdletBinding()] param($TaskName, $Action, $Settings, $User, [switch] $Force)
            if ($Windows.Denied -eq 'Register') { Write-Error 'Access is denied' } else { ($Windows.Task = $TaskName) }
        }

        function Start-ScheduledTask {
            [CmdletBinding()] param([Parameter(ValueFromPipeline)] $TaskName)
            process { if ($Windows.Denied -eq 'Start') { Write-Error 'Access is denied' } else { $Windows.Started = $TaskName } }
        }

        function Get-ScheduledTask {
            [CmdletBinding()] param($TaskName)
            if ($Windows.Task -eq $TaskName) { $TaskName } else { Write-Error 'No such task' }
        }

        function Unregister-ScheduledTask {
            [CmdletBinding(SupportsShouldProcess, ConfirmImpact = 'High')] param([Parameter(ValueFromPipeline)] $TaskName)
            process { if ($PSCmdlet.ShouldProcess($TaskName)) { $Windows.Task = $null } }
        }
    }

    # Runs a step like the cmdlets do: in its own scope, and in a session that cannot prompt.
    function Invoke-WindowsStep([string] $Step) {
        $shell = [powershell]::Create()
        try {
            $setup = '$null = New-Module ([scriptblock]::Create($args[0])) -ArgumentList $args[1]; $global:KvSetup = @{ HasStage = $true }'
            $null = $shell.AddScript($setup).AddArgument("$standIns").AddArgument($windows).Invoke()
            $shell.Commands.Clear()
            $script = "$steps`n`$onWindows, `$stage, `$job = `$true, '$folder/stage', '$folder/job'`nInvoke-Step"
            $shell.AddScript($script, $true).AddArgument($Step).AddArgument(@{ Installer = @{}; Previous = @{}; Update = @{} }).Invoke()
        }
        finally { $shell.Dispose() }
    }

    function Complete-Update {
        $null = New-Item -ItemType Directory "$folder/job" -Force
        'started', 'lock' | ForEach-Object { Set-Content "$folder/job/$_" '' }
        @{ Outcome = 'Ready' } | Export-Clixml "$folder/job/result.xml"
    }
}

Describe 'An update on Windows' -Tag Extended {
    BeforeEach {
        $windows = @{}
        $folder = "$TestDrive/$(New-Guid)"
    }

    It 'runs in a scheduled task if WMI is blocked, and removes the task without a prompt' {
        Invoke-WindowsStep BeginUpdate
        $windows.Started | Should -Be kvnode-update
        Complete-Update
        (Invoke-WindowsStep EndUpdate).Outcome | Should -Be Ready
        $windows.Task | Should -BeNullOrEmpty
    }

    It 'ends without an error if it needed no scheduled task' {
        Complete-Update
        (Invoke-WindowsStep EndUpdate).Outcome | Should -Be Ready
    }

    It 'fails, and leaves nothing behind, if <_>-ScheduledTask writes an error' -ForEach Register, Start {
        $windows.Denied = $_
        { Invoke-WindowsStep BeginUpdate } | Should -Throw '*Access is denied*'
        "$folder/job" | Should -Not -Exist
        $windows.Task | Should -BeNullOrEmpty
    }
}
