namespace Kv.Ctl.Commands;

/// <summary>It is certain that no part of a lock's program has run.</summary>
internal sealed class ProgramNotStartedException(string message, Exception? cause = null)
    : KvException(message, Grpc.Core.StatusCode.Unknown, cause)
{
    /// <summary>Runs the steps up to the start of a program, and reports their failure as this
    /// exception.</summary>
    public static T Wrap<T>(Func<T> start)
    {
        try
        {
            return start();
        }
        catch (CtlException problem)
        {
            throw new ProgramNotStartedException(problem.Message, problem);
        }
    }
}
