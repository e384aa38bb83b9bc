using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tsdb.Cluster.Security;

/// <summary>Helpers for the cluster's certificates, which use ECDSA P-256 keys, SHA-256 signatures and PEM encoding.</summary>
internal static class Certificates
{
    /// <summary>The tolerated clock skew between two machines. New certificates are backdated by this much.</summary>
    public static readonly TimeSpan ClockTolerance = TimeSpan.FromDays(1);

    public static ECDsa CreateKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>Creates a certificate request.</summary>
    /// <param name="commonName">The subject's common name.</param>
    /// <param name="key">The subject's key.</param>
    public static CertificateRequest Request(string commonName, ECDsa key) => new($"CN={commonName}", key, HashAlgorithmName.SHA256);

    /// <summary>Exports a certificate and its private key as PEM.</summary>
    public static string ToPem(X509Certificate2 certificate)
    {
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Imports a certificate and its private key from PEM.</summary>
    /// <exception cref="CryptographicException">One of them is missing or corrupt, or they do not match.</exception>
    public static X509Certificate2 FromPem(string pem) => UsableForTls(X509Certificate2.CreateFromPem(pem, pem));

    /// <summary>Attaches a private key to a certificate.</summary>
    public static X509Certificate2 WithKey(X509Certificate2 certificate, ECDsa key) => UsableForTls(certificate.CopyWithPrivateKey(key));

    /// <summary>Returns true if a certificate is signed by a CA and valid at a given time.</summary>
    public static bool IsSigned(X509Certificate2 certificate, X509Certificate2 authority, DateTimeOffset at)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = at.UtcDateTime;
        return chain.Build(certificate);
    }

    // Except on Linux, TLS may reject ephemeral keys, such as those imported from PEM. Persisting one costs a slow key derivation.
    private static X509Certificate2 UsableForTls(X509Certificate2 certificate)
    {
        if (OperatingSystem.IsLinux())
        {
            return certificate;
        }

        using (certificate)
        {
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
        }
    }
}
