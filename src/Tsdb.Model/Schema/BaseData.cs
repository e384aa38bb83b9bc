namespace Tsdb.Model.Schema;

/// <summary>What is known of the data of a base policy. Stored in the schema catalog, so the numbers never change meaning.</summary>
internal enum BaseData
{
    /// <summary>It was written to the policy.</summary>
    Own = 0,

    /// <summary>Some was written before the database declared its policies, and may be meant for any. No policy expires or drops it.</summary>
    Unassigned = 1,

    /// <summary>An administrator has assigned it to the policy.</summary>
    Adopted = 2,
}
