// What the cluster knows about a version of a secret besides its text: its origin and its readers.
namespace Kv.Core.Secrets

/// Someone who has seen the text of a version.
type SecretReader = {
    /// Empty for anyone: authentication was disabled, or the text was a plain value.
    User: string
    /// The domain account or the token's subject behind the user; empty if there is none.
    Principal: string
}

[<NoComparison>]
type SecretFacts = {
    /// Milliseconds since 1970; 0 if unknown.
    Created: int64
    Author: SecretReader
    /// Milliseconds since 1970; 0 for no date.
    RotateBy: int64
    /// Includes the author.
    Readers: Set<SecretReader>
    /// True if later readers are listed without their principals.
    OmitsPrincipals: bool
    /// False if the version is older than the list, or if the cluster may have lost log entries since.
    IsComplete: bool
} with

    /// Beyond this number of readers, only users are added. Any token can have a new subject, but only root
    /// can add a user.
    static member ReadersMax = 100

    /// The facts of a version that was stored before all members could record them.
    static member Unknown: SecretFacts = {
        Created = 0L
        Author = { User = ""; Principal = "" }
        RotateBy = 0L
        Readers = Set.empty
        OmitsPrincipals = false
        IsComplete = false
    }

    static member OfNew(author: SecretReader, created: int64, rotateBy: int64) : SecretFacts = {
        Created = created
        Author = author
        RotateBy = rotateBy
        Readers = Set.singleton author
        OmitsPrincipals = false
        IsComplete = true
    }

    member this.IsUnknown: bool = this.Readers.IsEmpty

    /// True if `With` would change nothing.
    member this.Knows(reader: SecretReader) : bool =
        this.Readers.Contains reader
        || (this.OmitsPrincipals && this.Readers.Contains { reader with Principal = "" })

    member this.With(reader: SecretReader) : SecretFacts =
        if this.Knows reader then
            this
        elif this.Readers.Count < SecretFacts.ReadersMax || reader.Principal = "" then
            {
                this with
                    Readers = this.Readers.Add reader
            }
        else
            {
                this with
                    Readers = this.Readers.Add { reader with Principal = "" }
                    OmitsPrincipals = true
            }

    /// The facts of a new version that repeats the text of this one. Its readers still know that text.
    member this.Repeat(author: SecretReader, rotateBy: int64) : SecretFacts = {
        this.With author with
            RotateBy = if rotateBy > 0L then rotateBy else this.RotateBy
    }

    /// The approximate memory of the readers.
    member internal this.Bytes: int64 =
        let add (sum: int64) (reader: SecretReader) =
            sum + 128L + 2L * int64 (reader.User.Length + reader.Principal.Length)

        Set.fold add 0L this.Readers
