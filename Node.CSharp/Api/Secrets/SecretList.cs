using Google.Protobuf;
using Kv.Common.Protos.Secrets;
using Kv.Core.Apply;
using SecretFacts = Kv.Core.Secrets.SecretFacts;
using SecretReference = Kv.Core.Secrets.SecretReference;

namespace Kv.Node.Api.Secrets;

/// <summary>Describes the current versions of secrets, without their values.</summary>
internal static class SecretList
{
    /// <summary>A page ends after the secret that reaches this size.</summary>
    private const int PageBytes = 256 << 10;

    public static ListSecretsResponse ReadPage(
        StoreState state, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd, bool hasReaders)
    {
        var page = new ListSecretsResponse();
        var bytes = 0;
        foreach (var name in state.Secrets.KeysIn(key, rangeEnd))
        {
            if (state.Secrets.Find(SecretReference.IdIn(state.Get(name, 0))) is not { } version)
            {
                continue;
            }

            if (bytes >= PageBytes)
            {
                page.More = true;
                break;
            }

            var info = Describe(name, version.Facts, hasReaders);
            page.Secrets.Add(info);
            bytes += info.CalculateSize();
        }

        return page;
    }

    private static SecretInfo Describe(ReadOnlyMemory<byte> key, SecretFacts facts, bool hasReaders) => new()
    {
        Key = UnsafeByteOperations.UnsafeWrap(key),
        Created = facts.Created,
        Author = facts.Created > 0 ? ToProto(facts.Author) : null,
        RotateBy = facts.RotateBy,
        Readers = { hasReaders ? facts.Readers.Select(ToProto) : [] },
        Doubt = hasReaders ? DoubtAbout(facts) : "only root and auditors see the readers",
    };

    private static SecretReader ToProto(Core.Secrets.SecretReader reader) =>
        new() { User = reader.User, Principal = reader.Principal };

    private static string DoubtAbout(SecretFacts facts) => facts switch
    {
        { Created: 0 } => "the version was stored before all members recorded readers",
        { IsComplete: false } => "the cluster was restored or repaired since the version was stored",
        _ when facts.Readers.Any(reader => reader.User.Length == 0) =>
            "the text was a plain value, or was used while authentication was disabled",
        { OmitsPrincipals: true } => $"after {SecretFacts.ReadersMax} readers, only users were recorded",
        _ => "",
    };
}
