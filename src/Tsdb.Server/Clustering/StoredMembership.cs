using Tsdb.Cluster.Membership;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Clustering;

/// <summary>Lets the data directory take precedence over the cluster flags.</summary>
internal static class StoredMembership
{
    /// <summary>Returns the settings to start with: a former member is in no cluster, whatever its flags say.</summary>
    public static ServerOptions Apply(ServerOptions options) => options.Cluster.IsMember ? ApplyToMember(options) : options;

    // Compiling a method that names a type of Tsdb.Cluster loads that assembly, and this runs before there is an IClusterHost to hide it.
    [System.Runtime.CompilerServices.MethodImpl(System.Runtime.CompilerServices.MethodImplOptions.NoInlining)]
    private static ServerOptions ApplyToMember(ServerOptions options) =>
        FormerMember.Is(PhysicalFileSystem.Instance, options.DataDirectory) ? options with { Cluster = new(Listen: null, Follow: null, Token: null) } : options;
}
