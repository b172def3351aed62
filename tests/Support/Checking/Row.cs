namespace Checking;

/// <summary>A key-value pair as a client sees it.</summary>
/// <param name="Key">Compared ordinally, which matches etcd's order if keys are ASCII.</param>
/// <param name="CreateRevision">The revision that created the key.</param>
/// <param name="ModRevision">The revision that wrote this value.</param>
/// <param name="Version">Number of writes since its creation.</param>
/// <param name="Lease">The lease it is attached to; 0 for none.</param>
public sealed record Row(string Key, string Value, long CreateRevision, long ModRevision, long Version, long Lease = 0)
{
    /// <summary>The row in a deletion event, which has only a key and a revision.</summary>
    public static Row Deleted(string key, long revision) => new(key, "", 0, revision, 0);

    public override string ToString() =>
        $"{Key}={Value} (create {CreateRevision}, mod {ModRevision}, version {Version}{(Lease == 0 ? "" : $", lease {Lease:x}")})";
}
