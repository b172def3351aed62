using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that use a connection. Selects the connection and the time limit, and
/// writes messages about requests to the verbose and debug streams.</summary>
public abstract partial class KvConnectedCommandBase : KvCommandBase
{
    private readonly Dictionary<KvClient, CommandRevisions> _revisions = [];
    private KvConnection? _used;
    private KvConnection? _default;
    private object? _usedFor;
    private bool _showsDetails = true;

    /// <summary>The connection to use, or the name of its cluster. By default, that of the
    /// runspace.</summary>
    [Parameter]
    [NotUnset]
    [ConnectionName]
    public virtual KvConnection? Connection { get; set; }

    /// <summary>The time limit for one request, in seconds. By default, that of Connect-KvCluster.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public virtual int TimeoutSec { get; set; }

    /// <summary>The connection for the current pipeline item.</summary>
    internal KvConnection Used
    {
        get
        {
            if (FollowsInput && (_used is null || !ReferenceEquals(_usedFor, Engine.PipedItem(this))))
            {
                UseOriginOf([PipedItem, .. MyInvocation.BoundParameters.Values]);
            }

            return _used ?? throw new InvalidOperationException("BeginCommand has not run yet.");
        }
    }

    /// <summary>True if the cmdlet acts on the objects that it receives, and therefore in their
    /// cluster.</summary>
    private protected virtual bool FollowsInput => false;

    internal TimeSpan? GivenTimeout => TimeoutSec > 0 ? TimeSpan.FromSeconds(TimeoutSec) : null;

    /// <summary>True if a connection may still arrive from the pipeline.</summary>
    private protected virtual bool AwaitsConnection => false;

    private protected override void BeginCommand()
    {
        base.BeginCommand();
        NoteTypedParameters();
        _default = Session.Default;
        _showsDetails = ShowsDetails;
        if (!AwaitsConnection && !FollowsInput)
        {
            Use();
        }
    }

    /// <summary>Selects the connection for the next requests. A command keeps its default, even if the
    /// pipeline connects elsewhere.</summary>
    private protected void Use(KvConnection? piped = null)
    {
        var connection = Connection ?? piped ?? (_default ??= Session.Default);
        if (connection is not { IsOpen: true })
        {
            End(NotConnected(connection), connection);
        }

        (_used, _usedFor) = (connection, Engine.PipedItem(this));
    }

    /// <summary>Selects a connection to the cluster from which objects were read, unless -Connection is
    /// given.</summary>
    private protected void UseOriginOf(object?[] objects)
    {
        var origins = KvClusterItem.OriginsOf(objects).Distinct().ToList();
        if (Connection is not null || origins.Count == 0)
        {
            Use();
            return;
        }

        if (origins.Count == 1 && origins[0] == _default && _default.IsOpen)
        {
            // The usual case runs for each item of a pipeline, and needs no choice.
            Use(_default);
            return;
        }

        var choice = new OriginChoice(_default, Session.Connections());
        Use(EndOnFailure(origins[0], () => choice.For(origins, KvClusterItem.IsDefinite(objects))));
    }

    /// <summary>Selects the connection that acquired a lock or a leadership, which has the right to release
    /// it.</summary>
    private protected void UseHolderOf(KvClusterItem held)
    {
        if (held.Origin is { IsOpen: true } holder)
        {
            Use(holder);
        }
        else
        {
            UseOriginOf([held]);
        }
    }

    /// <summary>Writes an object, which remembers its cluster.</summary>
    private protected new void WriteObject(object? item) => base.WriteObject(WithOrigin(item));

    private protected T WithOrigin<T>(T item)
    {
        (item as KvClusterItem)?.SetOrigin(_used);
        return item;
    }

    /// <summary>Asks for confirmation, and names the cluster unless the texts do.</summary>
    private protected new bool ShouldProcess(string target, string action)
    {
        var cluster = Used.ToString();
        return base.ShouldProcess(
            target == cluster || action.Contains(cluster) ? target : $"{target} in {cluster}", action);
    }

    /// <summary>Sends a request and waits for the response.</summary>
    internal T Send<T>(Func<KvClient, KvCall, Task<T>> request) =>
        Send(request, GivenTimeout ?? Used.OperationTimeout);

    /// <summary>Sends a request and waits for the response with this time limit.</summary>
    internal T Send<T>(Func<KvClient, KvCall, Task<T>> request, TimeSpan timeout)
    {
        Session.FlushWrites();
        var call = NewCall(timeout);
        try
        {
            return Wait(request(Used.Client, call));
        }
        finally
        {
            WriteNotes(call);
        }
    }

    /// <summary>Returns the context of a request. All writes of a command in one cluster are one
    /// change.</summary>
    private protected KvCall NewCall(TimeSpan timeout)
    {
        if (this is not ICommented writer)
        {
            return new(timeout, Stop) { NotesRequests = _showsDetails };
        }

        if (!_revisions.TryGetValue(Used.Client, out var revisions))
        {
            revisions = _revisions[Used.Client] = new();
        }

        revisions.IsEndless |= PipedItem is KvChange { Record: null };
        return new(timeout, Stop)
        {
            NotesRequests = _showsDetails,
            Comment = writer.Comment,
            DefaultComment = DefaultComment,
            Command = revisions,
        };
    }

    /// <inheritdoc cref="Call.DefaultComment"/>
    private protected string? DefaultComment { get; set; }

    /// <inheritdoc cref="KvRow.IsLeftOut"/>
    private protected bool LeavesOut(object? item)
    {
        if (item is not KvRow { MayBeOwn: true } row || !(row.IsLeftOut || IsStoredClaim(row)))
        {
            return false;
        }

        WriteVerbose($"Left out '{row.KeyText}', which belongs to a lock, an election or a task.");
        return true;
    }

    private bool IsStoredClaim(KvRow row) => EndOnFailure(row, () =>
    {
        var read = new RangeRequest { Key = row.RawKey };
        var stored = Send((client, call) => (row.Origin?.Client ?? client).RangeAsync(read, call));
        return stored.Kvs.Any(OwnKeys.Contains);
    });

    /// <summary>Asks for confirmation, and then sends a change. Returns false if the user declines.</summary>
    private protected bool ConfirmAndSend(string target, string action, ApiRequest<Response> request)
    {
        if (!ShouldProcess(target, action))
        {
            return false;
        }

        Send((client, call) => client.SendAsync(request, call));
        return true;
    }

    /// <summary>Writes the messages that requests have added since the last call.</summary>
    internal void WriteNotes(KvCall call)
    {
        while (call.TryTakeNote(out var note))
        {
            WriteNote(note);
        }
    }

    private protected void WriteNote(KvNote note) => note.Write(WriteVerbose, WriteDebug, WriteWarning);

    private static KvConnectionException NotConnected(KvConnection? closed) => new(
        KvErrorId.NotConnected,
        ErrorCategory.ConnectionError,
        closed is null ? "There is no connection to a cluster." : "The connection has been closed by Disconnect-KvCluster.")
    {
        EndsCommand = true,
        RecommendedAction = "Run Connect-KvCluster first, or pass a connection with -Connection.",
    };
}
