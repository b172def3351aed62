namespace Kv.Simulation.Network;

internal enum AnswerKind
{
    Value,
    Error,

    /// <summary>The connection was refused: the call was not executed.</summary>
    Refused,

    /// <summary>There was no response: the call may have been executed, or may still be.</summary>
    Silence,
}

/// <summary>The response to a call, or the reason why there is none.</summary>
internal sealed record Answer<T>(AnswerKind Kind, T? Value = default, Exception? Error = null);
