// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Kv.Node.Net;

/// <summary>The cluster that a client with a profile talks to. The client names that cluster in every call,
/// and members of other clusters refuse the call before it runs. A cluster that has replaced the expected
/// one says so in its refusal, and becomes the expected cluster.</summary>
/// <param name="profileId">The id in the profile.</param>
internal sealed class ExpectedCluster(ulong profileId)
{
    /// <summary>The request header. etcd and Kv before 0.6.0 ignore it.</summary>
    public const string Header = "kv-cluster-id";

    private const string RefusalStart = "etcdserver: this member belongs to cluster ";
    private const string Replaces = ", which replaces cluster ";
    private const string Differs = ", not to cluster ";

    private readonly HashSet<ulong> _replaced = [];
    private volatile Identity _current = new(profileId);

    /// <summary>The newest cluster that this client has learned of.</summary>
    public ulong Id => _current.Id;

    public string HeaderValue => _current.Text;

    public static string Format(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    public static bool TryParse(string text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out id);

    /// <summary>Returns the error of a member of one cluster for a call that names another.</summary>
    public static string Refusal(ulong own, ulong named, bool isSuccessor) =>
        RefusalStart + Format(own) + (isSuccessor ? Replaces : Differs) + Format(named);

    /// <summary>True if a member has refused a call because of its header. The call had no effect.</summary>
    public static bool IsRefusal(string error) => error.Contains(RefusalStart);

    /// <summary>Moves to the successor if the error names one.</summary>
    /// <returns>True if the call should be repeated at the same member, with the current header. False if the
    /// member belongs to an older or unrelated cluster, or if the error is not a refusal.</returns>
    public bool Follow(string error)
    {
        var match = Regex.Match(error, $"{RefusalStart}([0-9a-f]+)({Replaces}|{Differs})([0-9a-f]+)");
        if (!TryParse(match.Groups[1].Value, out var own) || !TryParse(match.Groups[3].Value, out var named))
        {
            return false;
        }

        lock (_replaced)
        {
            // Wrong settings can make two clusters claim to replace each other.
            if (_replaced.Contains(own))
            {
                return false;
            }

            if (named == Id && match.Groups[2].Value == Replaces)
            {
                SwitchTo(own);
            }

            // Another call may have moved the client since this call was sent.
            return named != Id;
        }
    }

    /// <summary>Expects another cluster from now on.</summary>
    public void SwitchTo(ulong id)
    {
        lock (_replaced)
        {
            if (id != Id)
            {
                _replaced.Add(Id);
                _current = new(id);
            }
        }
    }

    private sealed class Identity(ulong id)
    {
        public ulong Id => id;

        public string Text { get; } = Format(id);
    }
}
