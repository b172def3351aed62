using ServerTests;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>A kvnode and an etcd that serve both APIs. Each comparison has its own, since even revisions must be equal.</summary>
public sealed class Servers() : ReferencePair("--enable-v2");
