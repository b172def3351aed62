namespace Kv.PowerShell.Access;

/// <summary>Applies a plan while other administrators may also change users and roles. etcd's API has no
/// conditions for these calls, so the revision of users and roles is checked before and after them.</summary>
internal sealed class AccessSync(Func<long> readRevision, Func<AccessPolicy> readPolicy, Action runSteps)
{
    /// <param name="revision">The revision of the state that the plan has compared.</param>
    /// <exception cref="Errors.KvValueException">Someone else has changed that state.</exception>
    public void Apply(AccessPlan plan, long revision)
    {
        if (readRevision() != revision)
        {
            throw AccessCalls.Changed("since the comparison, so nothing was changed");
        }

        runSteps();

        // Each step raises the revision by one.
        if (readRevision() != revision + plan.Steps.Count && plan.From(readPolicy()).Steps.Count > 0)
        {
            throw AccessCalls.Changed("during the sync, so the cluster does not match the file");
        }
    }
}
