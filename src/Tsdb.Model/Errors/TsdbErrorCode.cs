namespace Tsdb.Model.Errors;

/// <summary>The cause of a <see cref="TsdbException"/>, where its type does not tell it. Later releases may add values.</summary>
public enum TsdbErrorCode
{
    /// <summary>Any other cause.</summary>
    Other,

    /// <summary>A query names a database that does not exist.</summary>
    DatabaseNotFound,

    /// <summary>A statement names a retention policy that does not exist.</summary>
    RetentionPolicyNotFound,

    /// <summary>An SQL query names a table to which nothing was written.</summary>
    TableNotFound,

    /// <summary>An SQL query names a column that its tables lack, such as a property that has always been null.</summary>
    ColumnNotFound,

    /// <summary>A record has the tags and time of an earlier one, and <see cref="TsdbDuplicates.Reject"/> applies.</summary>
    DuplicateRecord,

    /// <summary>A query needs data that is corrupt, and partial results are not allowed.</summary>
    CorruptData,
}
