using Kv.Client.Core.Host;
using Kv.Common.Net;

namespace Kv.Client.Core.Members;

/// <summary>Records which cluster a client uses now, and which ids that cluster had before. A client with a
/// profile names its cluster in every call, and moves only to a successor. Any other client uses whichever
/// cluster responds.</summary>
/// <param name="profileId">The id in the client's profile, or null.</param>
internal sealed class ClusterTracker(ulong? profileId)
{
    private readonly HashSet<ulong> _earlier = [];
    private long _id = (long)(profileId ?? 0);
    private int _hasUnreadChange;

    public ulong? ProfileId => profileId;

    public bool HasProfile => profileId is not null;

    /// <summary>The id of the cluster; 0 until a member has reported it.</summary>
    public ulong Id => (ulong)Volatile.Read(ref _id);

    /// <summary>The id that calls name; null without a profile.</summary>
    public ulong? ExpectedId => HasProfile ? Id : null;

    /// <summary>True once the id has changed.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>Whether all endpoints of the profile have been asked for a successor.</summary>
    public bool IsSurveyed { get; set; }

    /// <summary>True if the cluster has this id, or had it before a restore.</summary>
    public bool IsOrWas(ulong id)
    {
        lock (_earlier)
        {
            return id == Id || _earlier.Contains(id);
        }
    }

    /// <summary>Moves to the successor that a refusal names. Returns true if the same member may accept the
    /// call with the current id.</summary>
    public bool Follow(AttemptException error, ClientObserver observer)
    {
        if (!HasProfile || ExpectedCluster.ParseRefusal(error.Detail) is not var (own, named, isSuccessor))
        {
            return false;
        }

        lock (_earlier)
        {
            // Wrong settings can make two clusters claim to replace each other.
            if (_earlier.Contains(own))
            {
                return false;
            }

            if (named != Id || !isSuccessor)
            {
                // Another call may have moved the client since this call was sent.
                return named != Id;
            }

            SwitchTo(own);
        }

        observer.ClusterReplaced(named, own);
        return true;
    }

    /// <summary>Takes the id from a response. Returns false if the member has ignored the id of the
    /// profile, as etcd does, and belongs to another cluster.</summary>
    public bool Observe(ulong id)
    {
        if (id == 0 || id == Id)
        {
            return true;
        }

        lock (_earlier)
        {
            if (!HasProfile)
            {
                SwitchTo(id);
            }

            return !HasProfile;
        }
    }

    /// <summary>Returns whether a member belongs to the client's cluster, or to a successor.</summary>
    /// <param name="replaced">The clusters that the member's own has replaced.</param>
    public bool Admit(ulong id, ulong[] replaced)
    {
        lock (_earlier)
        {
            // Without a profile, the client may have returned from the successor to an old member.
            var isLeft = HasProfile && _earlier.Contains(id);
            if (Id != 0 && id != Id && (isLeft || !replaced.Contains(Id)))
            {
                return false;
            }

            SwitchTo(id);
            _earlier.UnionWith(replaced.Except([id]));
            return true;
        }
    }

    /// <summary>Returns true once after each change of the id.</summary>
    public bool TakeChange() => Interlocked.Exchange(ref _hasUnreadChange, 0) == 1;

    /// <summary>Returns whether an error shows that the profile is wrong. A member of a cluster that the
    /// client has left only shows that the right one is unavailable.</summary>
    public bool IsUnrelated(AttemptException error) =>
        ExpectedCluster.ParseRefusal(error.Detail) is var (own, _, _) && !IsOrWas(own);

    /// <summary>Rewords the refusal of a member of another cluster.</summary>
    public AttemptException Explain(AttemptException error)
    {
        var own = ExpectedCluster.ParseRefusal(error.Detail)?.Own;
        var message = IsUnrelated(error)
            ? $"{error.Endpoint} belongs to cluster {own:x}, not to cluster {Id:x}"
            : $"{error.Endpoint} belongs to cluster {own:x}, which cluster {Id:x} has replaced";
        return new(error.Fault, error.Code, error.Endpoint, message, error) { Detail = error.Detail };
    }

    private void SwitchTo(ulong id)
    {
        if (Id != 0 && Id != id)
        {
            _earlier.Add(Id);
            (HasMoved, _hasUnreadChange) = (true, 1);
        }

        Volatile.Write(ref _id, (long)id);
    }
}
