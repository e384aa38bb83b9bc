using System.Net;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Security;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Server.Clustering;

/// <summary>Determines from the data directory whether the server is a member, a standby, or a standby's primary.</summary>
/// <remarks>Started as a single server, each could serve stale data and accept writes that are never replicated.</remarks>
internal static class StoredMembership
{
    /// <summary>Returns true if the data directory or the flags indicate a cluster. Only then call <see cref="Apply"/>, which loads Tsdb.Cluster.</summary>
    public static bool IsRelevant(ServerOptions options, IFileSystem files) =>
        options.Cluster.IsMember || files.DirectoryExists(new DataDirectory(options.DataDirectory).Cluster);

    /// <summary>Returns the cluster settings to start with.</summary>
    /// <exception cref="SettingException">The flags contradict the data directory, or omit a setting that it does not store.</exception>
    /// <exception cref="TsdbException">A file of the node is missing, corrupt or of a newer version.</exception>
    public static ClusterOptions Apply(ServerOptions options, IFileSystem files)
    {
        ClusterOptions flags = options.Cluster;
        try
        {
            new StateFileVerifier(files, options.DataDirectory).Require(file => file is { IsInCluster: true, OnLoss: LossPolicy.Refuse });
            bool isMember = flags.IsMember || files.FileExists(MemberPath(options));
            if (isMember && FormerMember.Is(files, options.DataDirectory))
            {
                return new ClusterOptions(Listen: null, Follow: null, Token: null);
            }

            ThrowIfJoinIsAbandoned(options, files);
            return flags.IsMember ? StartMember(options, files)
                : isMember ? ResumeMember(options, files)
                : flags.Follow is null ? ResumePair(options, files)
                : flags;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SettingException($"The data directory {options.DataDirectory} cannot be read: {error.Message}");
        }
    }

    private static string MemberPath(ServerOptions options) => Path.Combine(options.DataDirectory, "cluster", "member");

    // The node would found a second cluster, or serve an empty database. A server with data may go on alone after its join was rejected.
    private static void ThrowIfJoinIsAbandoned(ServerOptions options, IFileSystem files)
    {
        string directory = options.DataDirectory;
        if (options.Cluster is { Join: null, Follow: null } && new PendingJoin(files, directory).Exists && !files.FileExists(MemberPath(options))
            && (options.Cluster.IsFirst || !files.FileExists(Path.Combine(directory, "MANIFEST"))))
        {
            throw new SettingException(
                $"{directory} has not finished joining a cluster: start it with {Settings.ClusterJoin.Option} or {Settings.Follow.Option} as before. " +
                $"To abandon the join, delete the directory {new DataDirectory(directory).Cluster}.");
        }
    }

    private static ClusterOptions StartMember(ServerOptions options, IFileSystem files)
    {
        ClusterOptions merged = files.FileExists(MemberPath(options)) ? Merge(options, files) : options.Cluster;
        IPEndPoint any = ClusterOptions.DefaultListen;
        return merged with { Listen = merged.Listen ?? (merged.Advertise?.Host is ['[', ..] ? new IPEndPoint(IPAddress.IPv6Any, any.Port) : any) };
    }

    private static ClusterOptions ResumeMember(ServerOptions options, IFileSystem files) => options.Cluster.Follow is null
        ? Complete(options, files, "member") with { IsMember = true }
        : throw new SettingException(
            $"{options.DataDirectory} belongs to a member of a cluster, which cannot be a standby: start it without {Settings.Follow.Option}.");

    private static ClusterOptions ResumePair(ServerOptions options, IFileSystem files) => ReadRole(options, files) switch
    {
        { Follows: { } primary } => Complete(options, files, "standby") with { Follow = new Uri(primary) },
        { Followers.Count: > 0 } => Merge(options, files), // release 0.2.0 stored no address, and started as a single server
        _ => options.Cluster,
    };

    private static ClusterOptions Complete(ServerOptions options, IFileSystem files, string role) => Merge(options, files) is { Listen: not null } merged
        ? merged
        : throw new SettingException(
            $"{options.DataDirectory} belongs to a {role} of a cluster, but does not store its address. Start it once with " +
            $"{Settings.ClusterListen.Option} and the address that it had, such as 0.0.0.0:9202.");

    // Flags take precedence over stored values.
    private static ClusterOptions Merge(ServerOptions options, IFileSystem files)
    {
        ClusterOptions flags = options.Cluster;
        if (StartupFile.TryRead(files, options.DataDirectory) is not { } stored)
        {
            return flags with { InitialNodes = 1 }; // release 0.2.0 wrote no such file, and its clusters served from their first node on
        }

        return flags with
        {
            Listen = flags.Listen ?? stored.Listen,
            Advertise = flags.Advertise ?? (flags.Listen is null || flags.Listen.Equals(stored.Listen) ? stored.Advertise : null),
            Zone = flags.Zone.Length > 0 ? flags.Zone : stored.Zone,
            IsWitness = flags.IsMember ? flags.IsWitness : stored.IsWitness,
            MinCopies = flags.MinCopies ?? stored.MinCopies,

            // A flag can end the wait of a new cluster, but never raises the number: a cluster of one that has served would stop.
            InitialNodes = flags.StatesInitialNodes ? Math.Min(flags.InitialNodes, stored.InitialNodes) : stored.InitialNodes,
        };
    }

    private static NodeRole? ReadRole(ServerOptions options, IFileSystem files) => NodeRole.TryRead(new ClusterDirectory(files, options.DataDirectory));
}
