namespace Kv.Core

/// Selects the planted bug of this process.
[<AbstractClass; Sealed>]
type Mutants private () =
    /// The name of the bug; null for none.
    static member val Active = System.Environment.GetEnvironmentVariable "KV_MUTANT" with get, set

    static member Has(name: string) : bool = Mutants.Active = name
