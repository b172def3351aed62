using System.Text;

namespace Kv.Common.Platform;

/// <summary>Reads passwords from a terminal.</summary>
internal static class HiddenInput
{
    /// <summary>Shows a prompt, and reads a line without displaying it.</summary>
    public static string Read(string prompt)
    {
        // The terminal displays typed characters until the first access to the keyboard, so access it before the prompt.
        _ = System.Console.KeyAvailable;
        System.Console.Error.Write(prompt);
        var typed = new StringBuilder();
        while (System.Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            if (key.Key == ConsoleKey.Backspace)
            {
                typed.Length = Math.Max(0, typed.Length - 1);
            }
            else if (!char.IsControl(key.KeyChar))
            {
                typed.Append(key.KeyChar);
            }
        }

        System.Console.Error.WriteLine();
        return typed.ToString();
    }
}
