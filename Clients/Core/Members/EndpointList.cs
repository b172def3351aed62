using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Members;

/// <summary>The endpoints of a client. The endpoint of a removed member is no longer listed, but remains the
/// last resort, because a machine often joins again after a restore.</summary>
internal sealed class EndpointList : IDisposable
{
    /// <summary>A single endpoint may be a load balancer, where each connection can lead to another
    /// member.</summary>
    private const int LinksOfSingleEndpoint = 3;

    private readonly ClientContext _client;
    private readonly object _gate = new();

    /// <summary>The members that only get calls for themselves.</summary>
    private readonly Dictionary<string, Member> _others = [];
    private volatile Member[] _members;
    private volatile string[] _removed = [];

    /// <summary>The client URLs of all present and former voters; null until the first list of members. Any
    /// other endpoint is the user's own, such as a load balancer or a tunnel.</summary>
    private HashSet<string>? _memberUrls;

    public EndpointList(ClientContext client)
    {
        var given = client.Options.Endpoints;
        var addresses = given.Count == 1 ? Enumerable.Repeat(given[0], LinksOfSingleEndpoint) : given;
        (_client, All, Listed) = (client, [.. given], [.. given]);
        _members = [.. addresses.Select(address => new Member(client, address))];
    }

    public Member[] Members => _members;

    /// <summary>The addresses in their original order, including those of removed members.</summary>
    public string[] All { get; private set; }

    public string[] Listed { get; private set; }

    public bool IsSingle => All.Length == 1;

    /// <summary>Returns the member at any address, also if it is not one of the endpoints.</summary>
    public Member At(string address)
    {
        lock (_gate)
        {
            var known = _members.Prepend(_client.Members.Latest)
                .FirstOrDefault(one => one?.Address == address);
            if (known is null && !_others.TryGetValue(address, out known))
            {
                _others[address] = known = new Member(_client, address);
            }

            return known;
        }
    }

    /// <summary>Returns all members, beginning at an offset after one of them.</summary>
    public Member[] StartingAt(Member member, int offset)
    {
        var (all, removed) = (_members, _removed);
        var first = Array.IndexOf(all, member) + offset;
        return [.. all.Skip(first).Concat(all.Take(first)).OrderBy(one => removed.Contains(one.Address))];
    }

    /// <summary>True if an endpoint is a client URL of one of these members.</summary>
    public bool IncludesAny(ListedMember[] members) => members.SelectMany(UrlsOf).Intersect(All).Any();

    /// <summary>Records that these URLs have belonged to members.</summary>
    public void RememberMembers(IEnumerable<string> urls)
    {
        lock (_gate)
        {
            (_memberUrls ??= []).UnionWith(Normalize(urls));
        }
    }

    /// <summary>Applies the changes since the previous list of members. The first list changes
    /// nothing.</summary>
    /// <param name="mayChange">False to keep the endpoints as they are.</param>
    public void Update(ListedMember[] members, bool mayChange)
    {
        lock (_gate)
        {
            if (_memberUrls is not null && !mayChange)
            {
                return;
            }

            var voters = members.Where(member => !member.IsLearner).Select(UrlsOf).ToArray();
            if (_memberUrls is { } known)
            {
                var present = new HashSet<string>(members.SelectMany(UrlsOf));
                var removed = Array.FindAll(All, url => known.Contains(url) && !present.Contains(url));
                var direct = Array.FindAll(All, url => known.Contains(url) || present.Contains(url));
                var isNoneLeft = removed.Length == All.Length;
                Add(voters.Where(urls => isNoneLeft || !urls.Any(known.Contains)), direct);
                Unlist(removed.Length < All.Length ? removed : []);
            }

            RememberMembers(voters.SelectMany(urls => urls));
        }
    }

    public void Dispose()
    {
        Member[] all;
        lock (_gate)
        {
            all = [.. _members, .. _others.Values];
        }

        Array.ForEach(all, member => member.Dispose());
    }

    public static string[] UrlsOf(ListedMember member) => [.. Normalize(member.ClientUrls ?? [])];

    private static IEnumerable<string> Normalize(IEnumerable<string> urls) => urls
        .Select(url => Uri.TryCreate(url, UriKind.Absolute, out var uri) ? uri : null)
        .Where(uri => uri?.Scheme is "http" or "https")
        .Select(uri => uri!.GetLeftPart(UriPartial.Authority));

    /// <summary>Adds one URL of each member. The URL must resemble an endpoint that leads directly to a
    /// member. So a client never leaves TLS, and never bypasses its load balancer.</summary>
    private void Add(IEnumerable<string[]> members, string[] direct)
    {
        var kinds = Array.ConvertAll(direct, KindOf);
        var added = members
            .Where(urls => !urls.Intersect(All).Any())
            .Select(urls => urls.FirstOrDefault(url => kinds.Contains(KindOf(url))))
            .OfType<string>().Distinct().Select(url => new Member(_client, url)).ToList();
        added.ForEach(member => member.Login.RequireClusterCheck());
        (_members, All) = ([.. _members, .. added], [.. All, .. added.Select(member => member.Address)]);

        static (string, bool) KindOf(string url) => (new Uri(url).Scheme, new Uri(url).IsLoopback);
    }

    private void Unlist(string[] removed)
    {
        var leaving = _members.Where(member => removed.Except(_removed).Contains(member.Address)).ToList();
        (_removed, Listed) = (removed, [.. All.Except(removed)]);
        // The machine may become a member of another cluster.
        leaving.ForEach(member => member.Login.RequireClusterCheck());
        if (leaving.Contains(_client.Members.Current))
        {
            _client.Members.Prefer(At(Listed[0]));
        }
    }
}
