using System;
using System.Management.Automation;
using Kv.Common.Net;

namespace Kv.PowerShell.Errors;

/// <summary>A failed operation on a cluster or a node, with the properties for its ErrorRecord and for scripts.</summary>
public abstract class KvException : Exception, IFailed
{
    private protected KvException(string errorId, ErrorCategory category, string message, Exception? inner = null)
        : base(UrlText.WithoutCredentials(Printable.Text(message)), inner)
    {
        ErrorId = errorId;
        Category = category;
    }

    /// <inheritdoc/>
    public override string Message
    {
        get
        {
            var text = Subject is null ? base.Message : $"{base.Message} ({Printable.Text(Subject)})";
            return Advice is null ? text : $"{text.TrimEnd('.')}. {Printable.Text(Advice)}";
        }
    }

    /// <summary>The stable id, one of <see cref="KvErrorId"/>.</summary>
    public string ErrorId { get; }

    /// <summary>The category of the error record.</summary>
    public ErrorCategory Category { get; }

    /// <summary>The status that the server returned; <see cref="KvStatusCode.Ok"/> if no server was involved.</summary>
    public KvStatusCode Code { get; internal set; }

    /// <summary>The contacted endpoint, if any.</summary>
    public string? Endpoint { get; internal set; }

    /// <summary>The recommended action for the user, if there is one.</summary>
    public string? RecommendedAction { get; internal set; }

    /// <summary>The subject of the request, if the server's message does not name it.</summary>
    internal string? Subject { get; set; }

    /// <summary>A way out that a command has found after the failure. It ends the message.</summary>
    internal string? Advice { get; set; }

    /// <summary>True if all later items of the same command would also fail.</summary>
    internal bool EndsCommand { get; set; }

    /// <summary>True for an error that does not end the script: a condition of the user is false, or the
    /// thing to remove is already absent.</summary>
    internal bool IsExpected { get; set; }

    /// <summary>The cause in the client core, if the error comes from there.</summary>
    internal Failure? Failure { get; set; }

    Failure IFailed.Failure => Failure ?? new(FailureKind.Refused, (RpcCode)Code, Message);

    /// <summary>True if the cluster was not reached or could not serve the request. The failure then says
    /// nothing about the keys, unlike a missing key or a missing permission.</summary>
    internal bool IsUnanswered =>
        this is KvConnectionException or KvTimeoutException or KvProtocolException or KvLimitException
        || ErrorId is KvErrorId.AuthFailed
        || Code is KvStatusCode.Unknown or KvStatusCode.Canceled or KvStatusCode.Internal
            or KvStatusCode.Unavailable or KvStatusCode.DataLoss;

    internal ErrorRecord ToErrorRecord(object? target)
    {
        var record = new ErrorRecord(this, ErrorId, Category, target);
        if (RecommendedAction is not null)
        {
            record.ErrorDetails = new ErrorDetails(Message) { RecommendedAction = RecommendedAction };
        }

        return record;
    }
}
