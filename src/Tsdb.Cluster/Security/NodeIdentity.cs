using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Security;

/// <summary>A node's identity: its certificate and the cluster's CA. Safe for concurrent use.</summary>
/// <remarks>Every node holds the CA key, so that it can renew its own certificate and admit new nodes while the others are down.</remarks>
public sealed partial class NodeIdentity : IDisposable
{
    private const string AuthorityFile = "authority.pem";
    private const string NodeFile = "node.pem";

    private static readonly TimeSpan RenewedBefore = TimeSpan.FromDays(30);

    private readonly ClusterDirectory _folder;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _gate = new(); // guards the certificate
    private X509Certificate2 _certificate;

    private NodeIdentity(ClusterDirectory folder, ClusterAuthority authority, X509Certificate2 certificate, TimeProvider time, ILogger log)
    {
        _folder = folder;
        _time = time;
        _log = log;
        _certificate = certificate;
        Authority = authority;
        Id = IdOf(certificate) ?? throw new CryptographicException("The certificate has no node id.");
    }

    /// <summary>This node's id.</summary>
    public NodeId Id { get; }

    /// <summary>The cluster's CA.</summary>
    internal ClusterAuthority Authority { get; }

    /// <summary>This node's certificate and private key, for a new connection. It is renewed first if it expires soon.</summary>
    internal X509Certificate2 Certificate
    {
        get
        {
            lock (_gate)
            {
                DateTimeOffset now = _time.GetUtcNow();
                if (now < _certificate.NotBefore || now > _certificate.NotAfter - RenewedBefore)
                {
                    Renew(now);
                }

                return _certificate;
            }
        }
    }

    /// <summary>Returns true for a node that was removed from the cluster, whose certificates are then rejected.</summary>
    internal Predicate<NodeId> IsRemoved { get; set; } = _ => false;

    /// <summary>Returns the node id in a certificate; null if the certificate is not valid in this cluster.</summary>
    public NodeId? Authenticate(X509Certificate2 certificate) => IsSigned(certificate) && !IsRevoked(certificate) ? IdOf(certificate) : null;

    /// <summary>Returns true if this cluster's CA signed a certificate, even that of a removed node.</summary>
    internal bool IsSigned(X509Certificate2 certificate) => Certificates.IsSigned(certificate, Authority.Certificate, _time.GetUtcNow());

    /// <summary>Returns true if a certificate belongs to a removed node.</summary>
    internal bool IsRevoked(X509Certificate2 certificate) => IdOf(certificate) is { } id && IsRemoved(id);

    /// <summary>Returns true if a directory contains a node identity.</summary>
    internal static bool ExistsIn(ClusterDirectory folder) => folder.TryRead(AuthorityFile) is not null;

    /// <summary>Loads the identity; null if the directory has none.</summary>
    /// <exception cref="DataFolderException">A file is corrupt or missing.</exception>
    internal static NodeIdentity? TryOpen(ClusterDirectory folder, TimeProvider time, ILogger log)
    {
        if (folder.TryRead(AuthorityFile) is not { } authorityText)
        {
            return null;
        }

        ClusterAuthority authority = Read(folder, AuthorityFile, () => ClusterAuthority.FromPem(authorityText));
        return Read(folder, NodeFile, () =>
        {
            X509Certificate2 certificate = Certificates.FromPem(folder.TryRead(NodeFile) ?? throw new CryptographicException("The file is missing."));
            return Certificates.IsSigned(certificate, authority.Certificate, certificate.NotBefore + Certificates.ClockTolerance)
                ? new NodeIdentity(folder, authority, certificate, time, log)
                : throw new CryptographicException($"The certificate is not signed by {AuthorityFile}.");
        });
    }

    /// <summary>Creates the CA and the first node identity of a new cluster.</summary>
    internal static NodeIdentity Found(ClusterDirectory folder, TimeProvider time, ILogger log)
    {
        DateTimeOffset now = time.GetUtcNow();
        var authority = ClusterAuthority.Create(now);
        return Store(folder, authority, Issue(authority, NodeId.Create(), now), time, log);
    }

    /// <summary>Stores the certificates that a node received when it joined.</summary>
    /// <exception cref="CryptographicException">The certificate has no node id.</exception>
    internal static NodeIdentity Store(ClusterDirectory folder, ClusterAuthority authority, X509Certificate2 certificate, TimeProvider time, ILogger log)
    {
        var identity = new NodeIdentity(folder, authority, certificate, time, log);

        // Write the CA last: its file marks the identity as complete.
        folder.Write(NodeFile, Certificates.ToPem(certificate));
        folder.Write(AuthorityFile, authority.ToPem());
        return identity;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Authority.Dispose();
        _certificate.Dispose();
    }

    private static NodeId? IdOf(X509Certificate2 certificate) =>
        NodeId.TryParse(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false), out NodeId id) ? id : null;

    private static X509Certificate2 Issue(ClusterAuthority authority, NodeId id, DateTimeOffset now)
    {
        using ECDsa key = Certificates.CreateKey();
        using X509Certificate2 certificate = authority.Sign(Certificates.Request(id.ToString(), key), now);
        return Certificates.WithKey(certificate, key);
    }

    private static T Read<T>(ClusterDirectory folder, string name, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (CryptographicException corruption)
        {
            throw new DataFolderException(
                folder.Path,
                $"{folder.PathOf(name)} is corrupt: {corruption.Message} Restore the file, or delete the directory {folder.Path} and rejoin this node " +
                "with --cluster-join and a new join token.",
                corruption);
        }
    }

    // Open connections may still use the old certificate, so it is left to the garbage collector.
    private void Renew(DateTimeOffset now)
    {
        _certificate = Issue(Authority, Id, now);
        try
        {
            _folder.Write(NodeFile, Certificates.ToPem(_certificate));
            LogRenewed(_log, _certificate.NotAfter.ToUniversalTime());
        }
        catch (IOException failure)
        {
            LogSaveFailed(_log, failure.Message); // the next start renews it again
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Renewed the node certificate; it is valid until {End:yyyy-MM-dd}")]
    private static partial void LogRenewed(ILogger logger, DateTime end);

    [LoggerMessage(2, LogLevel.Warning, "Renewed the node certificate, but cannot save it: {Reason}")]
    private static partial void LogSaveFailed(ILogger logger, string reason);
}
