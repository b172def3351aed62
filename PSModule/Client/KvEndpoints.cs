using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Client;

/// <summary>The endpoints of a connection in the order to try them: the last one that worked comes first.
/// The endpoint of a removed member is no longer listed, but remains the last resort, because a machine often
/// joins again after a restore.</summary>
internal sealed class KvEndpoints(IReadOnlyList<KvEndpoint> given)
{
    private readonly object _gate = new();

    /// <summary>This array only grows, so an index stays valid.</summary>
    private volatile KvEndpoint[] _all = [.. given];
    private volatile KvEndpoint[] _removed = [];
    private volatile string[] _listed = [.. given.Select(static endpoint => endpoint.Text)];
    private volatile int _preferred;

    /// <summary>The client URLs of all present and former voters; null until the first list of members. Any
    /// other endpoint is the user's own, such as a load balancer or a tunnel.</summary>
    private HashSet<string>? _memberUrls;

    public int Count => _all.Length;

    public KvEndpoint Preferred
    {
        get
        {
            // The index is read first, because it may refer to an endpoint that was just added.
            var index = _preferred;
            return _all[index];
        }
    }

    /// <summary>The URLs in their original order, without those of removed members.</summary>
    public string[] Listed => _listed;

    /// <summary>The URLs including those of removed members.</summary>
    public string[] Urls => Array.ConvertAll(_all, static endpoint => endpoint.Text);

    public KvEndpoint[] InOrder()
    {
        var (first, all, removed) = (_preferred, _all, _removed);
        var order = new KvEndpoint[all.Length];
        for (var i = 0; i < order.Length; i++)
        {
            order[i] = all[(first + i) % order.Length];
        }

        return removed.Length == 0 ? order : [order[0], .. order.Skip(1).OrderBy(removed.Contains)];
    }

    public void Prefer(KvEndpoint endpoint)
    {
        if (Array.IndexOf(_all, endpoint) is var index and >= 0)
        {
            _preferred = index;
        }
    }

    /// <summary>Moves on to the next endpoint if this one is first.</summary>
    public void Avoid(KvEndpoint endpoint)
    {
        if (InOrder() is { Length: > 1 } order && order[0] == endpoint)
        {
            Prefer(order[1]);
        }
    }

    /// <summary>True if an endpoint is a client URL of one of these members.</summary>
    public bool IncludesAny(Member[] members) => members.SelectMany(UrlsOf).Intersect(Urls).Any();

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
    /// <param name="members">The present members.</param>
    /// <param name="mayChange">False to keep the endpoints as they are.</param>
    public void Update(Member[] members, bool mayChange)
    {
        lock (_gate)
        {
            var voters = members.Where(static member => !member.IsLearner).Select(UrlsOf).ToArray();
            if (_memberUrls is not null && !mayChange)
            {
                return;
            }

            if (_memberUrls is { } known)
            {
                var present = new HashSet<string>(members.SelectMany(UrlsOf));
                var removed = Array.FindAll(_all, e => known.Contains(e.Text) && !present.Contains(e.Text));
                var direct = Array.FindAll(_all, e => known.Contains(e.Text) || present.Contains(e.Text));
                var isNoneLeft = removed.Length == Count;
                Add(voters.Where(urls => isNoneLeft || !urls.Any(known.Contains)), direct);
                Unlist(removed.Length < Count ? removed : []);
            }

            RememberMembers(voters.SelectMany(static urls => urls));
        }
    }

    private static string[] UrlsOf(Member member) => [.. Normalize(member.ClientUrls ?? [])];

    private static IEnumerable<string> Normalize(IEnumerable<string> urls) => urls
        .Select(static url => Uri.TryCreate(url, UriKind.Absolute, out var uri) ? uri : null)
        .Where(static uri => uri?.Scheme is "http" or "https")
        .Select(static uri => uri!.GetLeftPart(UriPartial.Authority));

    /// <summary>Adds one URL of each member. The URL must resemble an endpoint that leads directly to a
    /// member. So a connection never leaves TLS, and never bypasses its load balancer.</summary>
    private void Add(IEnumerable<string[]> members, KvEndpoint[] direct)
    {
        var added = members
            .Where(urls => !urls.Intersect(Urls).Any())
            .Select(urls => urls.Select(static url => new Uri(url)).FirstOrDefault(Resembles))
            .OfType<Uri>()
            .Distinct()
            .Select(static uri => new KvEndpoint(uri) { NeedsCheck = true });
        _all = [.. _all, .. added];

        bool Resembles(Uri uri) =>
            direct.Any(known => (known.Uri.Scheme, known.Uri.IsLoopback) == (uri.Scheme, uri.IsLoopback));
    }

    private void Unlist(KvEndpoint[] removed)
    {
        var remaining = _all.Except(removed).ToArray();
        foreach (var endpoint in removed.Except(_removed))
        {
            // The machine may become a member of another cluster.
            endpoint.NeedsCheck = true;
            if (endpoint == Preferred)
            {
                Prefer(remaining[0]);
            }
        }

        _removed = removed;
        _listed = Array.ConvertAll(remaining, static endpoint => endpoint.Text);
    }
}
