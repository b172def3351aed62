# Tests the cmdlets for scheduled tasks. The client simulator has the cases of the rules.

BeforeAll {
    . "$PSScriptRoot/common.ps1"
    $null = Connect-SpecCluster
    # A new task runs the occurrence of a minute ago, and no other becomes due during a test.
    $recent = [datetime]::UtcNow.AddMinutes(-1)
    $rarely = "$($recent.Minute) $($recent.Hour) $($recent.Day) $($recent.Month) *"
    $leap = '0 0 29 2 +MON'
    $manual = Get-Content -Raw "$PSScriptRoot/../../../docs/tasks.md"

    function Get-Example([string] $Name) {
        [scriptblock]::Create([regex]::Match($manual, "(?s)setup: $Name -->\s+.{3}powershell(.*?)\n\x60").Groups[1].Value)
    }
}

Describe 'Invoke-KvTask' {
    It 'runs an occurrence once, and passes it to the script' {
        $output = Invoke-KvTask once -Schedule $leap -TimeZone 'W. Europe Standard Time' -Now { $_.Occurrence.ToUniversalTime().ToString('s') }
        $output[0] | Should -Be 2016-02-28T23:00:00
        $output[1].Status | Should -Be Ran
        (Invoke-KvTask once -Schedule $leap -TimeZone Europe/Berlin { throw 'ran twice' }).Status | Should -Be AlreadyDone
        $task = Get-KvTask once
        "$($task.State) $($task.HasScheduleConflict) $($task.NextRun.Year)" | Should -Be 'Succeeded False 2044'
        ($task | Get-KvTaskRun).Machine | Should -Be ([Environment]::MachineName)
    }

    It 'runs no old occurrence of a new task, and says so for -WhatIf' {
        $zone = Get-TimeZone -ListAvailable | Where-Object Id -In Asia/Tokyo, 'Tokyo Standard Time'
        Invoke-KvTask new -Schedule $leap { throw 'ran' } -WhatIf 6>&1 | Should -BeLike '*would run nothing*2044-02-29*'
        Invoke-KvTask new -Schedule $rarely { throw 'ran' } -WhatIf 6>&1 | Should -BeLike '*would run the occurrence*'
        Get-KvTask new* | Should -BeNullOrEmpty
        (Invoke-KvTask new -Schedule $leap, '0 0 29 2 +SAT' -TimeZone $zone { throw 'ran' }).Status | Should -Be NotDue
        $task = Get-KvTask new
        "$($task.State) $($task.IsHealthy) $($task.TimeZone) $($task.Schedule)" | Should -Be "Scheduled True Asia/Tokyo $leap; 0 0 29 2 +SAT"
    }

    It 'misses an occurrence whose deadline has passed' {
        $time = [DateTimeOffset]::new($recent).AddHours(-1).ToUnixTimeMilliseconds()
        Set-KvKey kv-tasks/window/record "kv-task 1`nschedule; cron=$rarely; zone=UTC; machine=m; first=$time; seen=$time"
        (Invoke-KvTask window -Schedule $rarely -StartWithin 30 { throw 'ran' }).Status | Should -Be TooLate
        (Get-KvTask window).State | Should -Be Missed
    }

    It 'records a failure, and ends the script: <Block>' -ForEach @(
        @{ Name = 'throw'; Block = 'throw "no printer"'; Text = 'RuntimeException at line 1.'; Output = 'no printer*' }
        @{ Name = 'script'; Block = '& $failing'; Text = 'The exit code was 3.'; Output = '*' }
        @{ Name = 'exit'; Block = 'exit 4'; Text = 'The exit code was 4.'; Output = '*' }
        @{ Name = 'cmdlet'; Block = 'Copy-Item ./absent.csv ./copy.csv; "continued"'; Text = 'ItemNotFoundException at line 1.'; Output = '*absent.csv*' }
        @{ Name = 'unknown'; Block = './missing.ps1; "continued"'; Text = 'CommandNotFoundException at line 1.'; Output = '*missing.ps1*' }
    ) {
        Set-Content "$TestDrive/failing.ps1" 'exit 3'
        $script = "`$failing = '$TestDrive/failing.ps1'; `$null = Connect-KvCluster spec; Invoke-KvTask $Name -Schedule '$rarely' { $Block }; 'continued'"
        Invoke-Script $script | Should -Not -Contain continued
        (Get-KvTask $Name).State | Should -Be Failed
        (Get-KvTaskRun $Name).Error | Should -BeExactly $Text
        "$(Get-KvTaskRun $Name -Output 6>$null)" | Should -BeLike $Output
        Get-KvTaskRun $Name | Out-String -Width 80 | Should -Match 'Machine +Error'
        (Invoke-KvTask $Name -Schedule $rarely { throw 'ran twice' }).Status | Should -Be NoAttemptsLeft
    }

    It 'ignores the exit code of an earlier program, and makes another attempt up to the limit' {
        { Invoke-KvTask again -Schedule $rarely -MaxAttempts 2 { throw 'first' } } | Should -Throw first
        $global:LASTEXITCODE = 9
        (Invoke-KvTask again -Schedule $rarely -MaxAttempts 2 { }).Status | Should -Be Ran
        (Get-KvTaskRun again).Outcome | Should -Be Failed, Succeeded
    }

    It 'keeps other calls and a removal away from a run' {
        $seen = Invoke-KvTask busy -Schedule $rarely {
            (Invoke-KvTask busy -Schedule '* * * * *' { throw 'overlap' }).Status
            (Get-KvLock).Name
            { Remove-KvTask busy -Confirm:$false -ErrorAction Stop } | Should -Throw -ErrorId 'KvTaskRefused*'
        }
        $seen[0, 1] | Should -Be Busy, kv-tasks/busy
        (Get-KvTask busy).HasScheduleConflict | Should -BeTrue
    }

    It 'stops the script and refuses its writes when the lock is lost' {
        {
            Invoke-KvTask lost -Schedule $rarely { Get-KvLock kv-tasks/lost | Unlock-KvResource -Force; Set-KvKey late yes }
        } | Should -Throw -ErrorId 'KvLeaseLost*'
        Test-KvKey late | Should -BeFalse
        (Get-KvTask lost).State | Should -Be Interrupted
    }

    It 'names a mistake before anything runs: <Mistake>' -ForEach @(
        @{ Name = 'bad'; Schedule = '0 25 * * *'; Zone = 'UTC'; Mistake = 'Hours' }
        @{ Name = 'bad'; Schedule = '0 1 * * *'; Zone = 'Europe/Berln'; Mistake = 'Europe/Berln' }
        @{ Name = 'bad'; Schedule = '0 1 * * *'; Zone = $null; Mistake = 'time zone' }
        @{ Name = 'bad'; Schedule = '0 30 6 ? * 6'; Zone = 'UTC'; Mistake = 'FRI' }
        @{ Name = 'bad'; Schedule = $null; Zone = 'UTC'; Mistake = 'five fields' }
        @{ Name = 'bad/name'; Schedule = '0 1 * * *'; Zone = 'UTC'; Mistake = 'task name' }
    ) {
        { Invoke-KvTask $Name -Schedule $Schedule -TimeZone $Zone { throw 'ran' } } | Should -Throw "*$Mistake*" -ErrorId 'KvArgumentInvalid*'
        Get-KvTask bad* | Should -BeNullOrEmpty
    }
}

Describe 'An administrator' {
    It 'runs an occurrence again, and removes a task' {
        $null = Invoke-KvTask redo -Schedule $rarely { }
        Get-KvTaskRun redo | Restart-KvTask -Confirm:$false
        1..2 | ForEach-Object { (Invoke-KvTask redo -Schedule $rarely { }).Status } | Should -Be Ran, AlreadyDone
        { Restart-KvTask redo 2020-01-01 -Confirm:$false } | Should-FailOnce KvTaskRefused
        Get-KvTask redo | Remove-KvTask -Confirm:$false
        { Get-KvTask redo } | Should-FailOnce KvTaskNotFound
    }

    It 'suspends a task with a comment, and resumes it' {
        $null = Invoke-KvTask paused -Schedule $rarely { }
        Restart-KvTask paused -Confirm:$false
        Get-KvTask paused | Suspend-KvTask -Comment 'ticket 7'
        (Invoke-KvTask paused -Schedule $rarely { throw 'ran' }).Status | Should -Be Suspended
        { Invoke-KvTask paused -Schedule $rarely { throw 'ran' } -Now } | Should -Throw '*ticket 7*' -ErrorId 'KvTaskRefused*'
        $task = Get-KvTask paused
        "$($task.State) $($task.SuspendedBy)" | Should -Be "Suspended $([Environment]::UserName) on $([Environment]::MachineName)"
        (Get-KvChange kv-tasks/paused/record)[0].Comment | Should -Be 'ticket 7'
        Resume-KvTask paused
        (Invoke-KvTask paused -Schedule $rarely { }).Status | Should -Be Ran
    }

    It 'keeps the earlier runs and the output when a folder is removed, and removes them with the task' {
        1..2 | ForEach-Object { { Invoke-KvTask kept -Schedule $rarely -Now { throw 'no printer' } } | Should -Throw }
        Remove-KvKey kv-tasks/kept/ -Prefix -Force
        Get-KvTaskRun kept | Should -HaveCount 2
        Get-KvTaskRun kept -Output | Should -BeLike '*no printer*'
        Remove-KvTask kept -Confirm:$false
        Get-KvKey kv-tasks/kept/ -Prefix | Should -BeNullOrEmpty
    }

    It 'lists 1,000 tasks with full records with a handful of requests' -Tag Extended {
        $runs = 1..50 | ForEach-Object {
            $time = 1700000000000 + 86400000 * $_
            "run; at=$time; outcome=Failed; attempt=1; next=$time; machine=server-0042; start=$time; end=$time; lease=7587862094726$_; error=$('x' * 200)"
        }
        $record = @('kv-task 1', 'schedule; cron=0 1 * * *; zone=Europe/Berlin; machine=m; first=1; seen=1') + $runs -join "`n"
        1..1000 | ForEach-Object { [pscustomobject]@{ Key = "kv-tasks/many$_/record"; Value = $record } } | Set-KvKey
        $output = Get-KvTask many* -Verbose 4>&1
        $null = Invoke-KvTransaction -Then (New-KvOperation Remove 'kv-tasks/many*' -Prefix)
        $output | Where-Object { $_ -is [Kv.PowerShell.Model.KvTask] -and $_.State -eq 'Missed' } | Should -HaveCount 1000
        @($output -like 'POST *').Count | Should -BeIn (2..12)
    }

    It 'keeps the output of the script for Task Scheduler in a file' {
        $null = New-Item "$TestDrive/logs" -ItemType Directory
        Set-Content "$TestDrive/invoices.ps1" '"billed"'
        Set-Content "$TestDrive/call.ps1" (Get-Example scheduler)
        $null = Invoke-KvTask invoices -Schedule '0 1 * * *' -TimeZone Europe/Berlin -Now { }
        Restart-KvTask invoices -Confirm:$false
        function Connect-KvCluster { }
        (& "$TestDrive/call.ps1").Status | Should -Be Ran
        Get-Content "$TestDrive/logs/invoices.log" | Should -Be billed
    }

    It 'sets up the permissions and the alert of the manual' -Tag Extended {
        $password = ConvertTo-SecureString secret -AsPlainText -Force
        $admin = New-KvCluster tasks -Count 1 | Start-KvNode | Wait-KvCluster | Connect-KvCluster
        try {
            $null = & (Get-Example permissions)
            $null = Lock-KvResource other -Owner admin -NoExpiry
            'root', 'invoices', 'task-monitor' | ForEach-Object { $null = New-KvUser $_ $password; Grant-KvRole -Role $_ -User $_ }
            Enable-KvAuthentication -Confirm:$false
            $null = Connect-KvCluster $admin.Endpoint -Credential ([pscredential]::new('invoices', $password))
            { Invoke-KvTask invoices -Schedule $rarely { throw (Get-KvLock).Name } } | Should -Throw kv-tasks/invoices
            { Invoke-KvTask others -Schedule $rarely { } } | Should -Throw -ErrorId 'KvPermissionDenied*'
            $null = Connect-KvCluster $admin.Endpoint -Credential ([pscredential]::new('task-monitor', $password))
            { function Connect-KvCluster { }; & (Get-Example alert) } | Should -Throw '*Failed*'
        }
        finally {
            Remove-SpecCluster tasks
            $null = Connect-KvCluster spec
        }
    }
}

Describe 'Get-KvLock' {
    It 'lists all locks, or those with a beginning, but no folder of expiring keys' {
        'deploy-b', 'deploy-a', 'site/patching' | ForEach-Object { $null = Lock-KvResource $_ -Owner me -NoExpiry }
        Set-KvKey sessions/17 anna -TimeToLive 10m
        (Get-KvLock).Name | Should -Be deploy-a, deploy-b, site/patching
        (Get-KvLock deploy*).Name | Should -Be deploy-a, deploy-b
        Get-KvLock | Unlock-KvResource -Force
        Get-KvLock | Should -BeNullOrEmpty
    }
}
