using System.Security.Cryptography;

namespace Tsdb.Cluster.Security;

/// <summary>Identifies a node. It belongs to the data directory, and survives a change of address.</summary>
/// <param name="Value">Random bits.</param>
public readonly record struct NodeId(Guid Value)
{
    /// <summary>Creates a random id.</summary>
    public static NodeId Create() => new(new Guid(RandomNumberGenerator.GetBytes(16)));

    /// <summary>Reads what <see cref="ToString"/> writes.</summary>
    public static bool TryParse(string text, out NodeId id)
    {
        bool isId = Guid.TryParseExact(text, "N", out Guid value);
        id = new NodeId(value);
        return isId;
    }

    /// <summary>Formats the id as 32 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("N");
}
