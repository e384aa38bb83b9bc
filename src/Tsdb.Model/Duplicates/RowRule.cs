namespace Tsdb.Model.Duplicates;

/// <summary>What the owner of a row does if it has one with the same tags and time (docs/decisions/0163). Nodes send these numbers to each other.</summary>
internal enum RowRule : byte
{
    /// <summary>The row replaces the fields that it has.</summary>
    Overwrite = 0,

    /// <summary>The row is refused if it would change a field.</summary>
    Reject = 1,

    /// <summary><c>keep</c>, for a row that may repeat any stored one of its key.</summary>
    Keep = 2,

    /// <summary><c>keep</c>, for a record. It always adds a row.</summary>
    Event = 3,

    /// <summary><c>keep</c>, for an MQTT message. It repeats only the last row of its key.</summary>
    Message = 4,

    /// <summary><c>keep</c>, for an MQTT message that the broker sends again. It repeats any row of its key.</summary>
    Redelivery = 5,
}
