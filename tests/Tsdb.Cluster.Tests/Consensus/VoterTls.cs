using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>One certificate that all voters of a test present and require.</summary>
internal sealed class VoterTls(X509Certificate2 certificate) : IDisposable
{
    public SslServerAuthenticationOptions Server => new()
    {
        ServerCertificate = certificate,
        ClientCertificateRequired = true,
        RemoteCertificateValidationCallback = IsOurs,
    };

    public SslClientAuthenticationOptions Client => new()
    {
        TargetHost = "voter",
        ClientCertificates = [certificate],
        RemoteCertificateValidationCallback = IsOurs,
    };

    public static VoterTls Create()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        var request = new CertificateRequest("CN=voter", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        return new(X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null));
    }

    public static VoterTls Load(string path) => new(X509CertificateLoader.LoadPkcs12FromFile(path, password: null));

    public void Save(string path) => File.WriteAllBytes(path, certificate.Export(X509ContentType.Pkcs12));

    public void Dispose() => certificate.Dispose();

    private bool IsOurs(object sender, X509Certificate? other, X509Chain? chain, SslPolicyErrors errors) => certificate.Equals(other);
}
