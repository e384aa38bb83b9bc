namespace Tsdb.Model.Schema;

/// <summary>The type of a line protocol field. Stored in the schema catalog, so the numbers never change meaning.</summary>
public enum FieldType : byte
{
    /// <summary>No value.</summary>
    None = 0,

    /// <summary>A 64-bit floating-point number.</summary>
    Float64 = 1,

    /// <summary>A signed 64-bit integer, written as <c>1i</c>.</summary>
    Signed64 = 2,

    /// <summary>An unsigned 64-bit integer, written as <c>1u</c>.</summary>
    Unsigned64 = 3,

    /// <summary>A string.</summary>
    Text = 4,

    /// <summary>A Boolean.</summary>
    Bool = 5,
}
