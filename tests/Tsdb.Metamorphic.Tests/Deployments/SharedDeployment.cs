using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Testing.Files;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>A server whose user shares it with another.</summary>
internal abstract class SharedDeployment(TemporaryDirectory directory) : Deployment(directory)
{
    /// <summary>The user whose changes must not be seen.</summary>
    public abstract Caller Neighbor { get; }
}
