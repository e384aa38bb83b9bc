using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tsdb.Cluster.Security;

/// <summary>The cluster's CA. Any holder of a certificate that it signed is a node of the cluster. Immutable and safe for concurrent use.</summary>
internal sealed class ClusterAuthority : IDisposable
{
    /// <summary>How long a node's certificate is valid.</summary>
    public static readonly TimeSpan NodeValidity = TimeSpan.FromDays(90);

    private const int ValidityYears = 100; // the CA is never renewed, so it must outlive the cluster
    private const string NamePrefix = "tsdb cluster ";
    private const int SerialNumberBytes = 16;

    private static readonly OidCollection ServerAndClient = [new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")];

    private ClusterAuthority(X509Certificate2 certificate) => Certificate = certificate;

    /// <summary>The CA certificate, with its private key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>When the cluster was founded.</summary>
    public DateTimeOffset Created => Certificate.NotAfter.ToUniversalTime().AddYears(-ValidityYears);

    /// <summary>Creates the CA of a new cluster.</summary>
    public static ClusterAuthority Create(DateTimeOffset now)
    {
        using ECDsa key = Certificates.CreateKey();
        CertificateRequest request = Certificates.Request($"{NamePrefix}{RandomNumberGenerator.GetHexString(8, lowercase: true)}", key);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return new(request.CreateSelfSigned(DateTimeOffset.UnixEpoch, now.AddYears(ValidityYears))); // valid even if a clock is set back
    }

    /// <summary>Reads what <see cref="ToPem"/> writes.</summary>
    /// <exception cref="CryptographicException">The PEM is corrupt.</exception>
    public static ClusterAuthority FromPem(string pem) => new(Certificates.FromPem(pem));

    /// <summary>Returns true if a certificate names the CA of another cluster as its issuer, which cannot be verified.</summary>
    public bool IsOfAnotherCluster(X509Certificate certificate) =>
        certificate.Issuer != Certificate.Subject && certificate.Issuer.StartsWith($"CN={NamePrefix}", StringComparison.Ordinal);

    /// <summary>Exports the certificate and its private key as PEM.</summary>
    public string ToPem() => Certificates.ToPem(Certificate);

    /// <summary>Issues a node certificate.</summary>
    /// <param name="request">The node's name and public key. Requested extensions are ignored.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The certificate, without a private key.</returns>
    public X509Certificate2 Sign(CertificateRequest request, DateTimeOffset now)
    {
        request.CertificateExtensions.Clear();
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(ServerAndClient, critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(Certificate, true, false));
        return request.Create(
            Certificate, now - Certificates.ClockTolerance, now + NodeValidity, RandomNumberGenerator.GetBytes(SerialNumberBytes));
    }

    /// <inheritdoc/>
    public void Dispose() => Certificate.Dispose();
}
