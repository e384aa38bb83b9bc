using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tsdb.Server.Transport;

/// <summary>
/// What this process shows its own listeners where they ask clients for a certificate: it calls itself with the requests that other servers pass on. The
/// key never leaves the process.
/// </summary>
internal static class SelfCertificate
{
    private static readonly Lazy<X509Certificate2> Made = new(Make);

    /// <summary>The certificate, with its key.</summary>
    public static X509Certificate2 Value => Made.Value;

    private static X509Certificate2 Make()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 made = new CertificateRequest("CN=TsdbServer itself", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), password: null); // Windows takes no key that lies in memory alone
    }
}
