using Kv.Client.Core.Messages;
using Proto = Kv.Common.Protos.Secrets;

namespace Kv.Client.Transport;

/// <summary>Like <see cref="Wire"/>, for the service for secrets.</summary>
internal static class SecretWire
{
    public static Proto.StoreSecretsRequest ToWire(this StoreSecretsRequest store) =>
        new() { Secrets = { store.Secrets.Select(ToWire) } };

    public static Proto.ReadSecretsRequest ToWire(this ReadSecretsRequest read) =>
        new() { Keys = { read.Keys.Select(Wire.ToWire) } };

    public static Proto.ListSecretsRequest ToWire(this ListSecretsRequest list) =>
        new() { Key = list.Key.ToWire(), RangeEnd = list.RangeEnd.ToWire() };

    public static Proto.ClearSecretsRequest ToWire(this ClearSecretsRequest clear) =>
        new() { Key = clear.Key.ToWire(), RangeEnd = clear.RangeEnd.ToWire() };

    public static StoreSecretsResponse ToCore(Proto.StoreSecretsResponse stored) => new()
    {
        Header = stored.Header.ToCore(),
        References = [.. stored.References.Select(Wire.ToCore)],
        HasDates = stored.HasDates,
    };

    public static ListSecretsResponse ToCore(Proto.ListSecretsResponse list) =>
        new() { Header = list.Header.ToCore(), Secrets = [.. list.Secrets.Select(ToCore)], More = list.More };

    public static ReadSecretsResponse ToCore(Proto.ReadSecretsResponse read) =>
        new() { Header = read.Header.ToCore(), Secrets = [.. read.Secrets.Select(ToCore)] };

    public static ClearSecretsResponse ToCore(Proto.ClearSecretsResponse cleared) =>
        new() { Header = cleared.Header.ToCore(), Destroyed = cleared.Destroyed, Keys = cleared.Keys };

    public static ReplaceDataKeyResponse ToCore(Proto.ReplaceDataKeyResponse replaced) => new()
    {
        Header = replaced.Header.ToCore(),
        DataKey = replaced.DataKey,
        Versions = replaced.Versions,
        IsContinued = replaced.IsContinued,
        IsInBackup = replaced.IsInBackup,
    };

    public static SaveDataKeysResponse ToCore(Proto.SaveDataKeysResponse saved) =>
        new() { Header = saved.Header.ToCore(), File = saved.File.ToCore() };

    private static Proto.NewSecret ToWire(NewSecret secret) => new()
    {
        Key = secret.Key.ToWire(),
        Value = secret.Value.ToWire(),
        Type = secret.Type,
        RotateBy = secret.RotateBy,
    };

    private static SecretInfo ToCore(Proto.SecretInfo secret) => new()
    {
        Key = secret.Key.ToCore(),
        Created = secret.Created,
        Author = secret.Author is null ? null : ToCore(secret.Author),
        RotateBy = secret.RotateBy,
        Readers = [.. secret.Readers.Select(ToCore)],
        Doubt = secret.Doubt,
    };

    private static SecretReader ToCore(Proto.SecretReader reader) =>
        new() { User = reader.User, Principal = reader.Principal };

    private static StoredSecret ToCore(Proto.Secret secret) => new()
    {
        Key = secret.Key.ToCore(),
        Reference = secret.Reference.ToCore(),
        Value = secret.Value.ToCore(),
        Type = secret.Type,
        ModRevision = secret.ModRevision,
        Version = secret.Version,
        IsLost = secret.IsLost,
    };
}
