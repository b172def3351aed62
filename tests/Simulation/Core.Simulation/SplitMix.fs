// The simulator's only source of randomness, a SplitMix64 generator. Every subsystem (network, disks, faults,
// workload) forks its own generator, so a change in one does not affect the others.
namespace Kv.Core.Simulation

/// The same seed gives the same numbers on every machine and runtime.
[<Sealed; AllowNullLiteral>]
type SplitMix(seed: uint64) =
    let mutable state = seed

    /// The next 64 random bits.
    member _.Next() : uint64 =
        let struct (number, next) = Kv.Core.SplitMix.next state
        state <- next
        number

    /// A number in [0, count).
    member this.Below(count: int) : int = int (this.Next() % uint64 count)

    /// A number in [low, high], both included.
    member this.Between(low: int, high: int) : int = low + this.Below(high - low + 1)

    /// True with this probability per mille. Draws no number if the probability is 0.
    member this.Chance(permille: int) : bool =
        permille > 0 && this.Below 1000 < permille

    member this.Pick(items: 'a[]) : 'a = items[this.Below items.Length]

    /// An independent generator.
    member this.Fork() : SplitMix = SplitMix(this.Next())
