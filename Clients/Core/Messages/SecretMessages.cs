// The messages of Kv's own service for secrets, which etcd lacks.

using Kv.Client.Core.Text;

namespace Kv.Client.Core.Messages;

/// <summary>Marks a call whose request or response has a secret. A transport treats it like a password: it
/// needs a private connection, and appears in no log.</summary>
internal interface IConfidential;

/// <summary>Stores versions that no key has yet, so repeating the request is harmless.</summary>
internal sealed record StoreSecretsRequest : ApiRequest<StoreSecretsResponse>, IConfidential
{
    public override Route Route => Route.Repeatable("StoreSecrets", "/v3/secrets/store");

    public NewSecret[] Secrets { get; set; } = [];

    public override IEnumerable<string> Subjects() => Secrets.Select(one => KeyBytes.Describe(one.Key, null));
}

internal sealed class NewSecret
{
    public byte[] Key { get; set; } = [];

    public byte[] Value { get; set; } = [];

    public string Type { get; set; } = "";

    /// <summary>Milliseconds since 1970; 0 for no date.</summary>
    public long RotateBy { get; set; }
}

internal sealed class StoreSecretsResponse : Response
{
    public byte[][] References { get; set; } = [];

    public bool HasDates { get; set; }
}

internal sealed record ReadSecretsRequest : ApiRequest<ReadSecretsResponse>, IConfidential
{
    public override Route Route => Route.Repeatable("ReadSecrets", "/v3/secrets/read");

    public byte[][] Keys { get; set; } = [];

    public override IEnumerable<string> Subjects() => Keys.Select(key => KeyBytes.Describe(key, null));
}

internal sealed class ReadSecretsResponse : Response
{
    /// <summary>In the order of the request. A large response ends early.</summary>
    public StoredSecret[] Secrets { get; set; } = [];
}

internal sealed class StoredSecret
{
    public byte[] Key { get; set; } = [];

    /// <summary>Empty if the key does not exist, or is not a secret.</summary>
    public byte[] Reference { get; set; } = [];

    public byte[] Value { get; set; } = [];

    public string Type { get; set; } = "";

    /// <summary>0 if the key does not exist.</summary>
    public long ModRevision { get; set; }

    public long Version { get; set; }

    /// <summary>Whether the cluster was restored without the value.</summary>
    public bool IsLost { get; set; }
}

internal sealed record ListSecretsRequest : ApiRequest<ListSecretsResponse>
{
    public override Route Route => Route.Repeatable("ListSecrets", "/v3/secrets/list");

    public byte[] Key { get; set; } = [];

    public byte[]? RangeEnd { get; set; }

    public override IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, RangeEnd)];
}

internal sealed class ListSecretsResponse : Response
{
    public SecretInfo[] Secrets { get; set; } = [];

    public bool More { get; set; }
}

/// <summary>Times are milliseconds since 1970, or 0 if there is none.</summary>
internal sealed class SecretInfo
{
    public byte[] Key { get; set; } = [];

    public long Created { get; set; }

    public SecretReader? Author { get; set; }

    public long RotateBy { get; set; }

    public SecretReader[] Readers { get; set; } = [];

    /// <summary>Why the list of readers may be incomplete; empty if it is complete.</summary>
    public string Doubt { get; set; } = "";
}

internal sealed class SecretReader
{
    public string User { get; set; } = "";

    public string Principal { get; set; } = "";
}

internal sealed record ClearSecretsRequest : ApiRequest<ClearSecretsResponse>
{
    public override Route Route => Route.Once("ClearSecrets", "/v3/secrets/clear");

    public byte[] Key { get; set; } = [];

    public byte[]? RangeEnd { get; set; }

    public override IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, RangeEnd)];
}

internal sealed class ClearSecretsResponse : Response
{
    public long Destroyed { get; set; }

    /// <summary>The keys in the range that are secrets, or had earlier versions.</summary>
    public long Keys { get; set; }
}

internal sealed record ReplaceDataKeyRequest : ApiRequest<ReplaceDataKeyResponse>
{
    public override Route Route => Route.Once("ReplaceDataKey", "/v3/secrets/datakey/replace");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed class ReplaceDataKeyResponse : Response
{
    public string DataKey { get; set; } = "";

    public long Versions { get; set; }

    /// <summary>True if the call has finished an earlier replacement, and has not created a key.</summary>
    public bool IsContinued { get; set; }

    /// <summary>True if an encrypted backup gets the new key.</summary>
    public bool IsInBackup { get; set; }
}

internal sealed record SaveDataKeysRequest : ApiRequest<SaveDataKeysResponse>, IConfidential
{
    public override Route Route => Route.Repeatable("SaveDataKeys", "/v3/secrets/datakey/save");

    public override IEnumerable<string> Subjects() => [];
}

internal sealed class SaveDataKeysResponse : Response
{
    /// <summary>Empty if the cluster has never had a secret.</summary>
    public byte[] File { get; set; } = [];
}
