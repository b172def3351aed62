// The state of the module in one runspace: the default connection, the open connections, and the local clusters used. Each
// runspace has its own, so that parallel runspaces do not change each other's default; it is removed with the runspace.

using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal sealed class KvSession
{
    private static readonly ConditionalWeakTable<Runspace, KvSession> Sessions = new();
    private static readonly List<WeakReference<Runspace>> Runspaces = [];

    private readonly object _gate = new();
    private readonly List<KvConnection> _connections = [];

    /// <summary>Connections that last only as long as something refers to them.</summary>
    private readonly List<WeakReference<KvConnection>> _transient = [];
    private readonly ConcurrentDictionary<WriteQueue, bool> _queues = new();
    private volatile KvConnection? _default;

    /// <summary>The session of this thread's runspace, or null without one.</summary>
    public static KvSession? Current => Runspace.DefaultRunspace is { } runspace
        ? Sessions.GetValue(runspace, Create)
        : null;

    /// <summary>The connection for cmdlets without -Connection, or null if not connected.</summary>
    public KvConnection? Default => _default is { IsOpen: true } open ? open : null;

    /// <summary>The access to the local cluster most recently started in this session, or null.</summary>
    public LocalAccess? LastStarted { get; set; }

    /// <summary>The number of running commands that must receive every key that their pipeline
    /// reads.</summary>
    public int CompleteInputs { get; set; }

    /// <summary>The folders of the local clusters that this session has used, in order.</summary>
    public List<string> ClusterFolders { get; } = [];

    /// <summary>The default connections of all runspaces that are running a command.</summary>
    public static KvConnection[] BusyDefaults()
    {
        lock (Runspaces)
        {
            return [.. Alive(Runspaces)
                .Where(static runspace => Engine.PipelineOf(runspace) is not null)
                .Select(static runspace =>
                    Sessions.TryGetValue(runspace, out var session) ? session.Default : null)
                .OfType<KvConnection>()];
        }
    }

    /// <summary>Adds a connection. Earlier ones that it repeats become transient, and close their idle
    /// sockets. They cannot be closed, because a variable, a drive or a lock may still use them.</summary>
    public void Add(KvConnection connection, bool asDefault, bool isTransient)
    {
        lock (_gate)
        {
            _default = asDefault ? connection : _default;
            _transient.RemoveAll(static one => !one.TryGetTarget(out _));
            if (isTransient)
            {
                _transient.Add(new(connection));
                return;
            }

            foreach (var earlier in _connections.FindAll(connection.Repeats))
            {
                Array.ForEach(earlier.Client.Endpoints.Members, member => member.Link.DisconnectAsync());
                _transient.Add(new(earlier));
            }

            _connections.RemoveAll(earlier => !earlier.IsOpen || connection.Repeats(earlier));
            _connections.Add(connection);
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
    public void Add(WriteQueue queue) => _queues[queue] = true;

    public void Remove(WriteQueue queue) => _queues.TryRemove(queue, out _);

    /// <summary>Waits for all queued writes of this runspace, so that a pipeline can read what it has just written.</summary>
    public void FlushWrites()
    {
        foreach (var queue in _queues.Keys)
        {
            queue.Flush();
        }
    }

    /// <summary>Removes the transient connections that are no longer in use.</summary>
    public void DropUnused()
    {
        if (_transient.Count > 0)
        {
            GC.Collect();
        }
    }

    /// <summary>Returns the open connections, oldest first.</summary>
    public KvConnection[] Connections()
    {
        lock (_gate)
        {
            return [.. _connections.Concat(Alive(_transient)).Where(static c => c.IsOpen).OrderBy(static c => c.Id)];
        }
    }

    /// <summary>Removes a node that has left its cluster from <see cref="LastStarted"/>.</summary>
    public void ForgetEndpoint(string clientUrl) => LastStarted = LastStarted is { } access
        ? access with { ClientUrls = [.. access.ClientUrls.Except([clientUrl])] }
        : null;

    public void RememberFolder(string folder)
    {
        if (!ClusterFolders.Contains(folder))
        {
            ClusterFolders.Add(folder);
        }
    }

    private static KvSession Create(Runspace runspace)
    {
        lock (Runspaces)
        {
            Runspaces.RemoveAll(static one => !one.TryGetTarget(out _));
            Runspaces.Add(new(runspace));
        }

        return new();
    }

    private static List<T> Alive<T>(List<WeakReference<T>> references)
        where T : class =>
        [.. references.Select(static one => one.TryGetTarget(out var target) ? target : null).OfType<T>()];
}
