// The state of the module in one runspace: the default connection, the open connections, and the local clusters used. Each
// runspace has its own, so that parallel runspaces do not change each other's default; it is removed with the runspace.

using System.Collections.Generic;
using System.Linq;
using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal sealed class KvSession
{
    private static readonly ConditionalWeakTable<Runspace, KvSession> Sessions = new();

    private readonly object _gate = new();
    private readonly List<KvConnection> _connections = [];
    private readonly List<string> _clusterFolders = [];
    private readonly List<PutQueue> _queues = [];
    private KvConnection? _default;
    private LocalAccess? _lastStarted;

    /// <summary>The session of this thread's runspace, or null without one.</summary>
    public static KvSession? Current => Runspace.DefaultRunspace is { } runspace
        ? Sessions.GetValue(runspace, static _ => new KvSession())
        : null;

    /// <summary>The connection for cmdlets without -Connection, or null if not connected.</summary>
    public KvConnection? Default
    {
        get
        {
            lock (_gate)
            {
                return _default is { IsOpen: true } ? _default : null;
            }
        }
    }

    /// <summary>The access to the local cluster most recently started in this session, or null.</summary>
    public LocalAccess? LastStarted
    {
        get
        {
            lock (_gate)
            {
                return _lastStarted;
            }
        }
    }

    public void Add(KvConnection connection, bool asDefault)
    {
        lock (_gate)
        {
            _connections.RemoveAll(static c => !c.IsOpen);
            _connections.Add(connection);
            _default = asDefault ? connection : _default;
        }
    }

    /// <summary>Closes a connection after its queued writes have completed.</summary>
    public void Close(KvConnection connection)
    {
        FlushWrites();
        connection.Dispose();
        lock (_gate)
        {
            _connections.RemoveAll(static c => !c.IsOpen);
        }
    }

    /// <summary>Registers a queue, so that later requests of this runspace wait for its writes.</summary>
    public void Add(PutQueue queue)
    {
        lock (_gate)
        {
            _queues.Add(queue);
        }
    }

    public void Remove(PutQueue queue)
    {
        lock (_gate)
        {
            _queues.Remove(queue);
        }
    }

    /// <summary>Waits for all queued writes of this runspace, so that a pipeline can read what it has just written.</summary>
    public void FlushWrites()
    {
        PutQueue[] queues;
        lock (_gate)
        {
            queues = [.. _queues];
        }

        foreach (var queue in queues)
        {
            queue.Flush();
        }
    }

    public KvConnection[] Connections()
    {
        lock (_gate)
        {
            return [.. _connections.Where(static c => c.IsOpen)];
        }
    }

    public void RememberStarted(LocalAccess access)
    {
        lock (_gate)
        {
            _lastStarted = access;
        }
    }

    /// <summary>Removes a node that has left its cluster from <see cref="LastStarted"/>.</summary>
    public void ForgetEndpoint(string clientUrl)
    {
        lock (_gate)
        {
            _lastStarted = _lastStarted is { } access ? new LocalAccess([.. access.ClientUrls.Except([clientUrl])], access.AuthorityFile) : null;
        }
    }

    public void RememberFolder(string folder)
    {
        lock (_gate)
        {
            if (!_clusterFolders.Contains(folder))
            {
                _clusterFolders.Add(folder);
            }
        }
    }

    public string[] ClusterFolders()
    {
        lock (_gate)
        {
            return [.. _clusterFolders];
        }
    }
}
