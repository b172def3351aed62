namespace Kv.Ctl;

/// <summary>The exit codes of etcdctl.</summary>
internal enum ExitCode
{
    Success = 0,
    Error = 1,
    BadConnection = 2,
    InvalidInput = 3,
    BadFeature = 4,
    Interrupted = 5,
    BadArguments = 128,
}

/// <summary>Ends the command with a message and an exit code.</summary>
internal sealed class CtlException(ExitCode code, string message, Exception? cause = null)
    : KvException(message, Grpc.Core.StatusCode.Unknown, cause), IPlainTaskError
{
    public ExitCode Code { get; } = code;

    string IPlainTaskError.Summary => Message;

    /// <summary>Runs a parser, and reports its <see cref="FormatException"/> as the user's mistake.</summary>
    /// <param name="describe">Builds the message from the parser's reason.</param>
    public static T Parse<T>(
        Func<T> parse, Func<string, string>? describe = null, ExitCode code = ExitCode.BadArguments)
    {
        try
        {
            return parse();
        }
        catch (FormatException problem)
        {
            throw new CtlException(code, describe?.Invoke(problem.Message) ?? problem.Message, problem);
        }
    }

    public static ExitCode CodeOf(Exception problem) =>
        problem is CtlException own ? own.Code : ExitCode.Error;
}
