/// For a test project that has its own command line. dotnet test starts the same program.
module Harness.XunitProgram

open Xunit.Runner.InProc.SystemConsole

/// The options of xunit have one dash, or are in a file. Ours have two dashes.
let runOr (main: string[] -> int) (words: string[]) : int =
    match Array.tryHead words with
    | Some word when word = "@@" || (word.StartsWith '-' && not (word.StartsWith "--")) ->
        ConsoleRunner.Run(words).GetAwaiter().GetResult()
    | _ -> main words
