using System.CommandLine;
using Tsdb.Model.Objects;

namespace Tsdb.Tool.Verbs;

/// <summary>The command-line form of <see cref="BucketOptions"/>.</summary>
internal sealed class BucketFlags
{
    private readonly string _prefix;
    private readonly Option<string?> _addressing;
    private readonly Option<string?> _storageClass;
    private readonly Option<string?> _sse;
    private readonly Option<string?> _sseKmsKeyId;

    /// <summary>Adds the options to a verb.</summary>
    /// <param name="command">The verb.</param>
    /// <param name="prefix">The start of their names, such as <c>--tier-</c>.</param>
    /// <param name="writes">False to omit those that apply only to new objects.</param>
    public BucketFlags(Command command, string prefix, bool writes)
    {
        _prefix = prefix;
        _addressing = Create("addressing", "S3 addressing style: path or virtual [default: path with an endpoint]", isOffered: true);
        _storageClass = Create("storage-class", "S3 storage class of the data, such as STANDARD_IA [default: the bucket's]", writes);
        _sse = Create("sse", "Server-side encryption: AES256, aws:kms or aws:kms:dsse [default: the bucket's]", writes);
        _sseKmsKeyId = Create("sse-kms-key-id", $"Id, alias or ARN of the KMS key for {prefix}sse", writes);

        Option<string?> Create(string name, string description, bool isOffered)
        {
            var option = new Option<string?>(prefix + name) { Description = description };
            if (isOffered)
            {
                command.Options.Add(option);
            }

            return option;
        }
    }

    /// <summary>Returns the values.</summary>
    /// <exception cref="FormatException">One is invalid.</exception>
    public BucketOptions Read(ParseResult parsed)
    {
        var options = new BucketOptions(parsed.GetValue(_addressing), parsed.GetValue(_storageClass), parsed.GetValue(_sse), parsed.GetValue(_sseKmsKeyId));
        return options.FindError(_prefix) is { } error ? throw new FormatException(error) : options;
    }

    /// <summary>Returns the options, which apply only to a bucket.</summary>
    public Option[] All() => [_addressing, _storageClass, _sse, _sseKmsKeyId];
}
