using System.Collections.Generic;
using System.Linq;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Client;

/// <summary>Records which cluster a connection leads to now, and which ids that cluster had before.</summary>
/// <param name="profileId">The id in the connection's profile, or null.</param>
internal sealed class ClusterTracker(ulong? profileId)
{
    private readonly ExpectedCluster? _expected = profileId is { } id ? new(id) : null;
    private readonly HashSet<ulong> _earlier = [];
    private ulong _id = profileId ?? 0;
    private bool _hasUnreadChange;

    /// <summary>The id of the cluster; 0 until a member has reported it.</summary>
    public ulong Id
    {
        get
        {
            lock (_earlier)
            {
                return _id;
            }
        }
    }

    public bool HasProfile => _expected is not null;

    /// <summary>True once the id has changed.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>The value of <see cref="ExpectedCluster.Header"/>; null without a profile.</summary>
    public string? HeaderValue => _expected?.HeaderValue;

    /// <summary>True if the cluster has this id, or had it before a restore.</summary>
    public bool IsOrWas(ulong id)
    {
        lock (_earlier)
        {
            return id == _id || _earlier.Contains(id);
        }
    }

    /// <summary>Moves to the successor that a refusal names. Returns true if the same member will accept the
    /// call now.</summary>
    /// <param name="refusal">The member's error.</param>
    /// <param name="others">The endpoints that must be checked again after a move, because etcd and Kv 0.5.0
    /// would serve the old cluster despite the header.</param>
    public bool Follow(string refusal, IEnumerable<KvEndpoint> others)
    {
        lock (_earlier)
        {
            var before = _expected?.Id;
            if (_expected?.Follow(refusal) != true)
            {
                return false;
            }

            if (_expected.Id != before)
            {
                others.ToList().ForEach(static endpoint => endpoint.NeedsCheck = true);
                SwitchTo(_expected.Id);
            }

            return true;
        }
    }

    /// <summary>Takes the id from the response of one of the connection's endpoints. That reveals a restore
    /// if there is no profile, or if the members ignore the header.</summary>
    public void Observe(ResponseHeader? header)
    {
        lock (_earlier)
        {
            // A response of the old cluster may arrive after the move to its successor.
            if (header is { ClusterId: not 0 and var id } && !(HasProfile && _earlier.Contains(id)))
            {
                SwitchTo(id);
            }
        }
    }

    /// <summary>Lets the connection use an endpoint if its status comes from the connection's cluster, which
    /// includes a successor. Returns false otherwise.</summary>
    public bool Admit(KvEndpoint endpoint, StatusResponse status)
    {
        lock (_earlier)
        {
            var id = status.Header?.ClusterId ?? 0;
            endpoint.NeedsCheck = _id != 0 && id != _id && !status.ReplacedClusters.Contains(_id);
            if (endpoint.NeedsCheck)
            {
                return false;
            }

            SwitchTo(id);
            _earlier.UnionWith(status.ReplacedClusters);
            return true;
        }
    }

    /// <summary>Returns true once after each change of the id.</summary>
    public bool TakeChange()
    {
        lock (_earlier)
        {
            var hasChange = _hasUnreadChange;
            _hasUnreadChange = false;
            return hasChange;
        }
    }

    private void SwitchTo(ulong id)
    {
        if (_id != 0 && _id != id)
        {
            _earlier.Add(_id);
            HasMoved = _hasUnreadChange = true;
        }

        // Members that ignore the header now will check it after their upgrade.
        _expected?.SwitchTo(id);
        _id = id;
    }
}
