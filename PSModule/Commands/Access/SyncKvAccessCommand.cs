using System.Management.Automation;
using Kv.PowerShell.Access;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Updates the roles and users to match a YAML file.</summary>
[Cmdlet(VerbsData.Sync, "KvAccess", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvAccessDifference))]
public sealed class SyncKvAccessCommand : KvClusterCommandBase
{
    private const int ShownMax = 20;

    /// <summary>The file, in the form that Export-KvAccess writes.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [Alias("FilePath")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Path { get; set; } = string.Empty;

    /// <summary>Removes the users, roles and grants that are not in the file.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Delete { get; set; }

    private protected override void Act()
    {
        var path = FullPath(Path);
        TryFiles(path, KvErrorId.FileFailed, () => Sync(path));
    }

    private static string Summarize(AccessPlan plan)
    {
        var added = plan.Steps.Count(static step => step.Adds);
        return $"{added} added, {plan.Steps.Count - added} removed";
    }

    private static string Show(AccessPlan plan)
    {
        var lines = plan.Steps.Take(ShownMax).Select(static step => $"{new KvAccessDifference(step)}\n");
        var rest = plan.Steps.Count - ShownMax;
        return string.Concat(lines) + (rest > 0 ? $"and {rest} more, which -WhatIf shows\n" : string.Empty);
    }

    private void Sync(string path)
    {
        var cluster = Send(static (client, call) => client.ReadPolicyAsync(call));
        var wanted = new AccessFileReader(cluster.Policy, Delete).Read(path);
        var plan = new AccessPlan(cluster.Policy, wanted, Delete);
        var caller = Send((client, call) => client.ReadCallerAsync(cluster.Status, call));
        if (plan.FindLockout(caller) is { } lockout)
        {
            throw KeyFile.Invalid(Printable.Line($"{path} was not applied, because {lockout}."));
        }

        if (plan.FindKeptWithdrawals().ToList() is { Count: > 0 } withdrawn)
        {
            var others = withdrawn.Count > 1 ? $", and {withdrawn.Count - 1} more grants" : "";
            var message = $"{path} was not applied, because it withdraws {withdrawn[0]}{others}. Only "
                + "-Delete removes grants, and it also removes the users and roles that are not in the "
                + "file. Add -Delete, or add the grants to the file.";
            throw new KvConflictException(Printable.Line(message), null);
        }

        var (target, summary) = (Printable.Line(path), Summarize(plan));
        var kept =
            plan.Kept > 0 ? $" -Delete would remove {plan.Kept} users or roles." : string.Empty;
        if (plan.Steps.Count == 0)
        {
            Say($"There is nothing to do: the cluster has all roles and users of {target}.{kept}");
        }
        else if (ShouldProcess(
            $"Update the roles and users of {Used} to match {target}: {summary}.{kept}",
            $"{Show(plan)}Change the roles and users of {Used}: {summary}?",
            MyInvocation.MyCommand.Name,
            out var reason))
        {
            new AccessSync(ReadRevision, ReadPolicy, () => Run(plan))
                .Apply(plan, cluster.Status.AuthRevision);
            Say($"{target}: {summary}.{kept}");
            // A command that ends the pipeline early must not interrupt the changes.
            Emit(plan);
        }
        else if (reason == ShouldProcessReason.WhatIf)
        {
            Emit(plan);
        }
    }

    private void Emit(AccessPlan plan) =>
        plan.Steps.ForEach(step => WriteObject(new KvAccessDifference(step)));

    private void Run(AccessPlan plan)
    {
        RunSteps(plan.Steps);
        if (plan.AddsRoot)
        {
            WriteWarning(
                "The new user root has no password. Set one with Set-KvUser before Enable-KvAuthentication.");
        }
    }

    private AccessPolicy ReadPolicy() => Send(static (client, call) => client.ReadPolicyAsync(call)).Policy;

    private long ReadRevision() => Send(static (client, call) => client.AuthStatusAsync(call)).AuthRevision;

    private void RunSteps(List<AccessStep> steps)
    {
        var done = 0;
        try
        {
            for (; done < steps.Count; done++)
            {
                Send((client, call) => client.RunAsync(steps[done], call));
            }
        }
        catch (KvException failure)
        {
            (failure.Advice, failure.RecommendedAction) = (Progress(), null);
            throw;
        }
        catch (PipelineStoppedException)
        {
            // A stopped pipeline has no streams.
            Host.UI.WriteWarningLine(Progress());
            throw;
        }

        string Progress() => $"The sync has made {done} of {steps.Count} changes, and stopped at: "
            + $"{new KvAccessDifference(steps[done])}. Run it again to make the rest.";
    }
}
