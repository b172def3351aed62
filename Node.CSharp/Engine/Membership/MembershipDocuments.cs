using System.Text.Json.Serialization;
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Membership;

/// <summary>A member in the JSON of /members, which joining members and tools read. As in etcd, ids are decimal
/// numbers, and false or empty fields are omitted.</summary>
internal sealed record MemberDocument : IPeerDocument
{
    [JsonPropertyName("id")]
    public ulong Id { get; init; }

    [JsonPropertyName("peerURLs")]
    public string[] PeerUrls { get; init; } = [];

    [JsonPropertyName("isLearner")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLearner { get; init; }

    [JsonPropertyName("name")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    [JsonPropertyName("clientURLs")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? ClientUrls { get; init; }

    [JsonIgnore]
    public bool IsValid => IPeerDocument.HasNoNull(PeerUrls) && IPeerDocument.HasNoNull(ClientUrls ?? []);

    public static MemberDocument Of(Member member) => new()
    {
        Id = member.Id,
        PeerUrls = member.PeerUrls,
        IsLearner = member.IsLearner,
        Name = member.Name.Length > 0 ? member.Name : null,
        ClientUrls = member.ClientUrls.Length > 0 ? member.ClientUrls : null,
    };

    public Member ToMember() => new(Id, Name ?? "", PeerUrls, ClientUrls ?? [], IsLearner);
}

/// <summary>A membership change that a member forwards to the leader.</summary>
internal sealed record MembershipRequestDocument : IPeerDocument
{
    /// <summary>In milliseconds; thousands of years.</summary>
    private const ulong DeadlineMax = 1UL << 47;

    [JsonPropertyName("action")]
    public MembershipAction Action { get; init; }

    [JsonPropertyName("id")]
    public ulong Id { get; init; }

    [JsonPropertyName("peerURLs")]
    public string[] PeerUrls { get; init; } = [];

    [JsonPropertyName("isLearner")]
    public bool IsLearner { get; init; }

    [JsonPropertyName("deadline")]
    public ulong Deadline { get; init; }

    [JsonPropertyName("user")]
    public string User { get; init; } = "";

    /// <inheritdoc cref="MembershipRequest.Token"/>
    [JsonIgnore]
    public string Token { get; private init; } = "";

    [JsonIgnore]
    public bool IsValid => Enum.IsDefined(Action) && IPeerDocument.HasNoNull(PeerUrls) && Deadline < DeadlineMax;

    public static MembershipRequestDocument Of(MembershipRequest request) => new()
    {
        Action = request.Action,
        Id = request.Id,
        PeerUrls = [.. request.PeerUrls],
        IsLearner = request.IsLearner,
        Deadline = request.Deadline,
        User = request.User,
        Token = request.Token,
    };

    public MembershipRequest ToRequest() => new(Action, Id, PeerUrls, IsLearner) { Deadline = Deadline, User = User };
}

/// <summary>The leader's response to a membership change: the resulting members, or the error for the client.</summary>
internal sealed record MembershipResultDocument : IPeerDocument
{
    [JsonPropertyName("members")]
    public MemberDocument[] Members { get; init; } = [];

    [JsonPropertyName("added")]
    public ulong AddedId { get; init; }

    /// <summary>gRPC status code; 0 on success.</summary>
    [JsonPropertyName("code")]
    public int Code { get; init; }

    [JsonPropertyName("error")]
    public string Error { get; init; } = "";

    [JsonIgnore]
    public bool IsValid =>
        Error is not null && Members is not null && Enum.IsDefined((StatusCode)Code)
        && Array.TrueForAll(Members, member => member is { IsValid: true });

    public static MembershipResultDocument Of(MembershipResult result) => new()
    {
        Members = [.. result.Members.Select(MemberDocument.Of)],
        AddedId = result.AddedId,
    };

    public static MembershipResultDocument Of(EtcdException error) =>
        new() { Code = (int)error.Code, Error = error.Message };

    /// <summary>Makes a change and returns its result or its error; null if this is not the leader.</summary>
    public static async ValueTask<MembershipResultDocument?> OfAsync(Func<Task<MembershipResult?>> change)
    {
        try
        {
            return await change() is { } result ? Of(result) : null;
        }
        catch (EtcdException error)
        {
            return Of(error);
        }
    }

    /// <exception cref="EtcdException">The leader refused the change.</exception>
    public MembershipResult ToResult() => Code == 0
        ? new MembershipResult([.. Members.Select(member => member.ToMember())], AddedId)
        : throw new EtcdException((StatusCode)Code, Error);
}
