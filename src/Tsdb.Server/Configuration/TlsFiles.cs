using Microsoft.Win32.SafeHandles;

namespace Tsdb.Server.Configuration;

/// <summary>The PEM files of HTTPS listeners. An unset path is empty.</summary>
/// <param name="Certificate">The certificate and its intermediate certificates.</param>
/// <param name="Key">The private key; empty if it is in the certificate file.</param>
/// <param name="ClientAuthority">The CA certificates for mutual TLS; empty if client certificates are not required.</param>
internal readonly record struct TlsFiles(string Certificate, string Key, string ClientAuthority)
{
    /// <summary>Returns the latest modification time of the files.</summary>
    public DateTime LastWrittenUtc() => new[] { Certificate, Key, ClientAuthority }.Where(path => path.Length > 0).Max(LastWrittenUtc);

    // By path, a symbolic link reports its own time, which does not change when Kubernetes updates a mounted Secret.
    private static DateTime LastWrittenUtc(string path)
    {
        using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        return File.GetLastWriteTimeUtc(file);
    }
}
