using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Security;

/// <summary>A member that a review could not ask.</summary>
internal sealed record MemberFailure(string Member, Exception Cause);

/// <summary>A member with the link that leads to it.</summary>
internal sealed record ReachedMember(string Name, ulong Id, Member Link);

/// <summary>Makes the calls of the service for security reviews.</summary>
internal sealed class SecurityClient(ClusterClient client, Call call)
{
    /// <summary>The name of the user in the only entry of a cluster without authentication.</summary>
    public const string Anyone = Secrets.SecretReaders.Anyone;

    /// <summary>Returns the permissions of all users for a range, or those of the caller.</summary>
    /// <param name="range">Null for the permissions of the caller.</param>
    public async Task<ListAccessResponse> ListAccessAsync(RangeRequest? range)
    {
        ApiRequest<ListAccessResponse> request = range is null
            ? new ListOwnAccessRequest()
            : new ListAccessRequest { Key = range.Key, RangeEnd = range.RangeEnd };
        var response = await SendAsync(request).ConfigureAwait(false);
        if (response.IsOpen)
        {
            response.Entries = [OpenEntry()];
        }

        return response;
    }

    /// <summary>Returns a warning if a single key does not exist, because the result for a mistyped name
    /// looks like "nobody". Fails if the name is that of a folder.</summary>
    public async Task<string?> CheckKeyAsync(byte[]? key, byte[]? rangeEnd)
    {
        if (key is null || rangeEnd is not null
            || await ExistsAsync(new() { Key = key }).ConfigureAwait(false))
        {
            return null;
        }

        var name = KvText.Decode(key);
        if (await ExistsAsync(KeyRanges.OfPrefix(KeyBytes.Append(key, "/"))).ConfigureAwait(false))
        {
            var message = $"There is no key '{name}'. For the folder, write '{name}/'.";
            throw client.Fail(FailureKind.KeyNotFound, RpcCode.NotFound, message);
        }

        return $"The key '{name}' does not exist now. Check its spelling. A folder ends in a slash.";
    }

    /// <summary>Without this entry, an open cluster would look as if nobody had access.</summary>
    public static AccessEntry OpenEntry() =>
        new() { User = Anyone, Reads = true, Writes = true, Key = KeyBytes.Open, RangeEnd = KeyBytes.Open };

    public Task<Response> ChangeOwnPasswordAsync(string user, string oldPassword, string password)
    {
        var request =
            new ChangeOwnPasswordRequest { Name = user, OldPassword = oldPassword, Password = password };
        return SendAsync(request);
    }

    /// <summary>Runs a function for all members at the same time. A member that fails does not affect the
    /// others, but a caller without permission gets only that error.</summary>
    public async Task<(List<T> Results, List<MemberFailure> Failures)> AskAllAsync<T>(
        Func<ReachedMember, Task<T>> ask)
    {
        var list = await client.SendAsync(new MemberListRequest(), call).ConfigureAwait(false);
        var asked = list.Members.Select(member => (Name: NameOf(member), Result: AskAsync(member)))
            .OrderBy(one => one.Name, StringComparer.Ordinal)
            .ToList();
        var (results, failures) = (new List<T>(), new List<MemberFailure>());
        foreach (var (name, result) in asked)
        {
            try
            {
                results.Add(await result.ConfigureAwait(false));
            }
            catch (Exception problem)
                when (problem is IFailed && !problem.IsRefusal(RpcCode.PermissionDenied))
            {
                failures.Add(new(name, problem));
            }
        }

        return (results, failures);

        async Task<T> AskAsync(ListedMember member) =>
            await ask(await FindAsync(member).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Sends a request that only this member can answer.</summary>
    public async Task<T> SendToAsync<T>(ReachedMember member, ApiRequest<T> request)
        where T : Response
    {
        var response = await SendAsync(request, member.Link).ConfigureAwait(false);
        return response.Header.MemberId == member.Id
            ? response
            : throw Unreachable($"{member.Link.Address} leads to another member");
    }

    private async Task<bool> ExistsAsync(RangeRequest range)
    {
        // A review must also work without a quorum.
        var count = range with { CountOnly = true, Serializable = true };
        return (await client.SendAsync(count, call).ConfigureAwait(false)).Count > 0;
    }

    private static string NameOf(ListedMember member) =>
        member.Name is { Length: > 0 } name ? name : $"{member.Id:x}";

    /// <summary>Also tries the client's own endpoints, because a tunnel or a container may hide the addresses
    /// that a member advertises.</summary>
    private async Task<ReachedMember> FindAsync(ListedMember member)
    {
        Exception? first = null;
        var endpoints = client.Members.Endpoints;
        var advertised = EndpointList.UrlsOf(member);
        foreach (var url in advertised.Union(endpoints.Listed))
        {
            try
            {
                var candidate = new ReachedMember(NameOf(member), member.Id, endpoints.At(url));
                await SendToAsync(candidate, new StatusRequest()).ConfigureAwait(false);
                return candidate;
            }
            catch (Exception problem) when (problem is IFailed)
            {
                first ??= problem;
            }
            catch (FormatException refusal)
            {
                // The client must not send its login to this address.
                first ??= Unreachable(refusal.Message);
            }
        }

        throw advertised.Length > 0 ? first! : Unreachable("the member has never served clients");
    }

    private Exception Unreachable(string reason) =>
        client.Fail(FailureKind.Refused, RpcCode.FailedPrecondition, reason);

    private async Task<T> SendAsync<T>(ApiRequest<T> request, Member? member = null)
        where T : Response
    {
        try
        {
            var policy = CallPolicy.Of(request) with { Member = member };
            return await client.SendAsync(request, policy, call).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsUnsupported())
        {
            var endpoint = problem.AsFailure()!.LastError?.Endpoint;
            var message = $"this command needs kvnode, but {endpoint} runs etcd";
            throw client.Fail(FailureKind.Unsupported, RpcCode.Unimplemented, message);
        }
    }
}
