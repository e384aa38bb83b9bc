using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Tsdb.Server.Access.Registering;

namespace Tsdb.Server.Access.Guarding;

/// <summary>
/// Supplies the registry's key as the only ASP.NET Data Protection key. Generated keys would be stored in the user's home directory and differ between nodes.
/// </summary>
internal sealed class SignInKeyRing(RegistryStore registry) : IXmlRepository
{
    private static readonly Guid KeyId = new("74736462-0000-4000-8000-000000000001");

    /// <inheritdoc/>
    public IReadOnlyCollection<XElement> GetAllElements()
    {
        if (registry.Current.SignInKey is not { } key)
        {
            return [];
        }

        using var secret = new Secret(Convert.FromBase64String(key));
        XmlSerializedDescriptorInfo descriptor = new AuthenticatedEncryptorDescriptor(new AuthenticatedEncryptorConfiguration(), secret).ExportToXml();
        return
        [
            new XElement(
                "key",
                new XAttribute("id", KeyId),
                new XAttribute("version", 1),
                new XElement("creationDate", DateTimeOffset.UnixEpoch),
                new XElement("activationDate", DateTimeOffset.UnixEpoch),
                new XElement("expirationDate", DateTimeOffset.UnixEpoch.AddYears(1000)),
                new XElement(
                    "descriptor",
                    new XAttribute("deserializerType", descriptor.DeserializerType.AssemblyQualifiedName!),
                    descriptor.SerializedDescriptorElement)),
        ];
    }

    /// <inheritdoc/>
    public void StoreElement(XElement element, string friendlyName) => throw new NotSupportedException("Automatic key generation is disabled.");
}
