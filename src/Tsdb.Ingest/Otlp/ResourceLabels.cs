using System.Text;

namespace Tsdb.Ingest.Otlp;

/// <summary>What a resource adds to the labels of its series, and the labels of its <c>target_info</c>. Not thread-safe; reused.</summary>
/// <param name="options">Which attributes become labels, and how.</param>
internal sealed class ResourceLabels(OtlpOptions options)
{
    private const uint AttributeTag = (1 << 3) | 2;

    private static readonly byte[] Job = [.. "job"u8];
    private static readonly byte[] Instance = [.. "instance"u8];

    private readonly AttributeReader _reader = new();
    private readonly HashSet<string> _promoted = [.. options.PromoteResourceAttributes];
    private readonly HashSet<string> _ignored = [.. options.IgnoreResourceAttributes];
    private readonly List<(byte[] Name, byte[] Value)> _labels = [];
    private byte[]? _resource;
    private bool _isCurrent; // _resource is that of the points being read
    private IReadOnlyList<(byte[] Name, byte[] Value)>? _attributes = [];
    private byte[]? _job;
    private byte[]? _instance;

    /// <summary>The <see cref="StreamId.Resource"/> of the resource read last.</summary>
    public uint Hash { get; private set; }

    /// <summary>A hash of the attributes that name the host or the pod, or else the container. Stored series depend on it.</summary>
    public uint MachineHash { get; private set; }

    /// <summary>True if its attributes are too many or too large.</summary>
    public bool IsOverLimit => _reader.IsOverLimit;

    /// <summary>The label of an attribute.</summary>
    public byte[] LabelOf(byte[] attribute) => options.LabelOf(attribute);

    /// <summary>Notes that the next points may belong to another resource.</summary>
    public void Invalidate() => _isCurrent = false;

    /// <summary>Reads a resource, unless it is the one read last; false when it is malformed.</summary>
    public bool TryRead(ReadOnlySpan<byte> resource)
    {
        bool isRead = _isCurrent || (_resource is not null && resource.SequenceEqual(_resource));
        _isCurrent = true;
        if (isRead)
        {
            return _attributes is not null;
        }

        _attributes = _reader.Read(resource, AttributeTag);
        _resource = IsOverLimit ? null : resource.ToArray();
        if (_attributes is null)
        {
            return false;
        }

        byte[]? serviceNamespace = Find("service.namespace"u8);
        byte[]? service = Find("service.name"u8);
        _job = service is null || serviceNamespace is null ? service : [.. serviceNamespace, (byte)'/', .. service];
        _instance = Find("service.instance.id"u8);
        Hash = ((uint)AttributeReader.Hash(_attributes, seed: 0) << 1) | (_job is null && _instance is null ? 0u : 1);
        MachineHash = HashMachine(_attributes);
        _labels.Clear();
        foreach ((byte[] name, byte[] value) in _attributes)
        {
            string text = Encoding.UTF8.GetString(name);
            if (options.PromoteAllResourceAttributes ? !_ignored.Contains(text) : _promoted.Contains(text))
            {
                _labels.Add((LabelOf(name), value));
            }
        }

        return true;
    }

    /// <summary>Adds the resource's labels to those of a point. The point's labels take precedence, except for job and instance.</summary>
    public void AddTo(LabelList labels)
    {
        foreach ((byte[] name, byte[] value) in _labels)
        {
            labels.AddIfAbsent(name, value);
        }

        AddIdentity(labels);
    }

    /// <summary>Adds the labels that tell a sender apart from another one with the same series. The host's name is there for people to read.</summary>
    public void AddSenderTo(LabelList labels, Separation by, uint scope)
    {
        string value = by == Separation.Machine ? SeparateSeries.NameOf(MachineHash) : new StreamId(Hash, Point: 0, scope).Sender;
        labels.Set(Encoding.UTF8.GetBytes(SeparateSeries.Label), Encoding.UTF8.GetBytes(value));
        if (Find("host.name"u8) is { } host)
        {
            labels.AddIfAbsent(LabelOf([.. "host.name"u8]), host);
        }
    }

    /// <summary>Builds the labels of <c>target_info</c>. Returns false if there are no non-identifying attributes, or neither job nor instance.</summary>
    public bool TryDescribe(LabelList labels)
    {
        labels.Clear();
        foreach ((byte[] name, byte[] value) in _attributes!)
        {
            if (!IsIdentity(name) || options.KeepIdentifyingResourceAttributes)
            {
                labels.Join(LabelOf(name), value);
            }
        }

        AddIdentity(labels);
        return _attributes.Any(static attribute => !IsIdentity(attribute.Name)) && (labels.Has(Job) || labels.Has(Instance));
    }

    /// <summary>Returns true if the resource's identity takes the place of a point's label.</summary>
    public bool Replaces(ReadOnlySpan<byte> label) =>
        (_job is not null && label.SequenceEqual(Job)) || (_instance is not null && label.SequenceEqual(Instance));

    private static bool IsIdentity(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("service.name"u8) || name.SequenceEqual("service.namespace"u8) || name.SequenceEqual("service.instance.id"u8);

    private static bool NamesMachine(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("host.name"u8) || name.SequenceEqual("host.id"u8) || name.SequenceEqual("k8s.pod.name"u8);

    // A container gets a new id when its pod restarts it, so the id counts only if nothing else names the machine.
    private static uint HashMachine(IReadOnlyList<(byte[] Name, byte[] Value)> attributes)
    {
        bool isNamed = attributes.Any(static attribute => NamesMachine(attribute.Name));
        return (uint)AttributeReader.Hash(
            [.. attributes.Where(attribute => isNamed ? NamesMachine(attribute.Name) : "container.id"u8.SequenceEqual(attribute.Name))], seed: 0);
    }

    private void AddIdentity(LabelList labels)
    {
        if (_job is not null)
        {
            labels.Set(Job, _job);
        }

        if (_instance is not null)
        {
            labels.Set(Instance, _instance);
        }
    }

    private byte[]? Find(ReadOnlySpan<byte> name)
    {
        foreach ((byte[] attribute, byte[] value) in _attributes!)
        {
            if (name.SequenceEqual(attribute))
            {
                return value;
            }
        }

        return null;
    }
}
