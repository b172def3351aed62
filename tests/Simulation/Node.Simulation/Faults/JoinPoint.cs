namespace Kv.Simulation.Faults;

/// <summary>The steps of a join, in their order.</summary>
internal enum JoinPoint
{
    Init,
    Request,
    Verification,
    RemovalAppended,
    RemovalApplied,
    AdditionAppended,
    AdditionApplied,

    /// <summary>The node creates its data directory.</summary>
    Directory,

    FirstStart,

    /// <summary>The learner has received the leader's state.</summary>
    FirstState,

    PromotionAppended,
    PromotionApplied,
}
