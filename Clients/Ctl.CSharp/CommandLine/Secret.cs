using System.Text;
using Kv.Common.Platform;

namespace Kv.Ctl.CommandLine;

internal static class Secret
{
    /// <summary>Reads a password from the terminal, or a line of standard input if that is not a terminal.</summary>
    public static string Read(string prompt) => Console.IsInputRedirected ? ReadLine() : HiddenInput.Read(prompt);

    /// <summary>Reads a password for a command whose standard input has other data. Scripts for etcdctl put
    /// the password before that data.</summary>
    /// <exception cref="CtlException">The password must be typed, and there is no terminal.</exception>
    public static string ReadBeforeData(string prompt) => !Console.IsInputRedirected
        ? HiddenInput.Read(prompt)
        : ProgramName.IsEtcdctl && ReadLineUnbuffered() is { } piped ? piped
        : TerminalPassword.Read(prompt) ?? throw new CtlException(
            ExitCode.BadArguments,
            "cannot read the password from a terminal, and standard input has the command's data; "
            + "set ETCDCTL_PASSWORD");

    private static string ReadLine()
    {
        using var input = StandardInput.OpenPassword().AsText();
        return input.ReadLine() ?? "";
    }

    /// <summary>Leaves the rest of standard input to the command.</summary>
    /// <returns>Null at the end of the input, as after put has read its value.</returns>
    private static string? ReadLineUnbuffered()
    {
        using var input = StandardInput.OpenPassword();
        List<byte> line = [];
        var next = input.ReadByte();
        if (next < 0)
        {
            return null;
        }

        for (; next is not (-1 or '\n'); next = input.ReadByte())
        {
            line.Add((byte)next);
        }

        return Encoding.UTF8.GetString([.. line]).TrimStart('\uFEFF').TrimEnd('\r');
    }

    /// <summary>Reads a new password, which must be typed twice on a terminal.</summary>
    /// <param name="isInteractive">False to read a line of standard input in any case.</param>
    /// <exception cref="CtlException">A typed password is empty, or the two entries differ.</exception>
    public static string ReadNew(string user, bool isInteractive)
    {
        var password = isInteractive ? Read($"Password of {user}: ") : ReadLine();
        Invocation.Require(password.Length > 0 || !isInteractive, "empty password");
        Invocation.Require(
            !isInteractive || Console.IsInputRedirected || password == Read($"Type password of {user} again for confirmation: "),
            "given passwords are different");
        return password;
    }
}
