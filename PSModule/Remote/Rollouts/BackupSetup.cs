using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Prepares the destination of a backup, and checks that the cluster uses it.</summary>
internal sealed class BackupSetup(Fleet fleet)
{
    private readonly IConsole _console = fleet.Console;

    /// <summary>The last status that was read; null before.</summary>
    public BackupStatus? Status { get; private set; }

    private MachineFacts First => fleet.Machines[0].Facts;

    private string Failure => $"{First}: the cluster is running, but its backup fails: {Status!.Problem}. "
        + "Remove the cause, or choose another destination with Enable-KvBackup.";

    public void SaveKey(string path, byte[] key)
    {
        Directory.CreateDirectory(fleet.Record.Folder);
        // The new content has all keys of an existing file.
        _console.CreateFile(path, part => File.WriteAllBytes(part, key), mayReplace: true);
        _console.Warn(
            $"Keep a copy of {path} in a safe place. "
            + "Without it, the backup is lost together with the machines.");
    }

    public void Prepare(Step.PrepareBackup step)
    {
        var (machines, backup, creator) = (step.Machines, step.Backup, step.Machines[0]);
        _console.Begin($"Preparing the backup in {backup}");

        // The services keep their secrets until the new ones are known to work.
        var folder = BackupTarget.None with { Destination = backup.Destination };
        fleet.OnAll(
            machines, machine => fleet[machine].AllowBackupAsync(folder, creates: machine == creator));
        if (_console.Await(fleet[creator].InitBackupAsync(backup, step.MayExist)) is { } problem)
        {
            var advice = backup.Folder is null ? " " + BackupPlan.Remedy(backup) : null;
            Report($"{creator}: {problem.TrimEnd('.')}.{advice}", KvErrorId.MachineFailed, step.IsRequired);
        }
        else if (step.IsRequired)
        {
            var answers = fleet.OnAll(machines, machine => fleet[machine].CanUseAsync(backup));
            Require.That(
                !answers.Contains(Answer.No),
                $"{machines.Where((_, i) => answers[i] == Answer.No).Names()}: the service cannot use the "
                + $"backup in {backup} that {creator} has prepared. {BackupPlan.Remedy(backup)}");
        }
    }

    /// <summary>Waits until the present can be restored. An earlier point may be in a previous
    /// destination.</summary>
    public void WaitForRestorePoint(bool isRequired)
    {
        _console.Begin("Waiting for a restore point");
        var start = _console.Await(fleet[First].ReadClockAsync());
        for (var elapsed = Stopwatch.StartNew(); IsWorking(); _console.Pause(Fleet.PollInterval))
        {
            if (Status!.Latest?.ToUniversalTime() >= start)
            {
                return;
            }

            if (elapsed.Elapsed > fleet.Timeout)
            {
                var problem = $"{First}: the cluster is running, but has no restore point after -TimeoutSec. "
                    + "Follow the upload with Get-KvBackup.";
                Report(problem, KvErrorId.BackupNotFound, isRequired);
                return;
            }
        }

        Report(Failure, KvErrorId.BackupNotFound, isRequired);
    }

    /// <summary>Ends every rollout, because any member may have to continue the backup.</summary>
    public void WarnOfProblems()
    {
        if (First.Backup.Destination is not null && Status is null && !IsWorking())
        {
            _console.Warn(Failure);
        }

        var inspection = new Inspection(fleet);
        foreach (var warning in BackupPlan.Warnings(inspection.WithBackups(inspection.OfFiles()).Machines))
        {
            _console.Warn(warning);
        }
    }

    private bool IsWorking()
    {
        Status = fleet.Settle(
            () => _console.Await(fleet.AccessTo(First).BackupAsync(First)),
            found => found.Problem.Length == 0);
        return Status.Problem.Length == 0;
    }

    private void Report(string problem, string errorId, bool isError)
    {
        if (isError)
        {
            throw new KvNodeException(errorId, ErrorCategory.ResourceUnavailable, problem);
        }

        _console.Warn(problem);
    }
}
