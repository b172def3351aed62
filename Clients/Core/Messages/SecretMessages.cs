// The messages of Kv's own service for secrets, which etcd lacks.

namespace Kv.Client.Core.Messages;

/// <summary>Marks a call whose request or response has a secret. A transport treats it like a password: it
/// needs a private connection, and appears in no log.</summary>
internal interface IConfidential;

/// <summary>Stores versions that no key has yet, so repeating the request is harmless.</summary>
internal sealed class StoreSecretsRequest : IRequest<StoreSecretsResponse>, IConfidential
{
    public string Operation => "StoreSecrets";

    public NewSecret[] Secrets { get; set; } = [];
}

internal sealed class NewSecret
{
    public byte[] Key { get; set; } = [];

    public byte[] Value { get; set; } = [];

    public string Type { get; set; } = "";
}

internal sealed class StoreSecretsResponse : Response
{
    public byte[][] References { get; set; } = [];
}

internal sealed class ReadSecretsRequest : IRequest<ReadSecretsResponse>, IConfidential
{
    public string Operation => "ReadSecrets";

    public byte[][] Keys { get; set; } = [];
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

internal sealed class ClearSecretsRequest : IRequest<ClearSecretsResponse>
{
    public string Operation => "ClearSecrets";

    public byte[] Key { get; set; } = [];

    public byte[]? RangeEnd { get; set; }
}

internal sealed class ClearSecretsResponse : Response
{
    public long Destroyed { get; set; }

    /// <summary>The keys in the range that are secrets, or had earlier versions.</summary>
    public long Keys { get; set; }
}

internal sealed class ReplaceDataKeyRequest : IRequest<ReplaceDataKeyResponse>
{
    public string Operation => "ReplaceDataKey";
}

internal sealed class ReplaceDataKeyResponse : Response
{
    public string DataKey { get; set; } = "";

    public long Versions { get; set; }

    /// <summary>True if the call has finished an earlier replacement, and has not created a key.</summary>
    public bool IsContinued { get; set; }
}

internal sealed class SaveDataKeysRequest : IRequest<SaveDataKeysResponse>, IConfidential
{
    public string Operation => "SaveDataKeys";
}

internal sealed class SaveDataKeysResponse : Response
{
    /// <summary>Empty if the cluster has never had a secret.</summary>
    public byte[] File { get; set; } = [];
}
