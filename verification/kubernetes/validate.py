"""Validates deploy/kubernetes and its overlay strictly against the schemas of Kubernetes and the Prometheus Operator.

Usage: validate.py CRD_DIRECTORY < OBJECTS
"""
import pathlib
import subprocess
import sys

import jsonschema
import kubernetes_validate
import yaml

VERSIONS = ["1.30", "1.37"]


def closed(schema):
    """Rejects unknown fields, as the API server does with strict validation."""
    if "properties" in schema:
        schema.setdefault("additionalProperties", False)
        for field in schema["properties"].values():
            closed(field)
    if "items" in schema:
        closed(schema["items"])
    return schema


def validate(resource):
    group, _, version = resource["apiVersion"].rpartition("/")
    if group != "monitoring.coreos.com":
        for each in VERSIONS:
            kubernetes_validate.validate(resource, each, strict=True)
        return
    path = pathlib.Path(sys.argv[1], f"{group}_{resource['kind'].lower()}s.yaml")
    [definition] = [each for each in yaml.safe_load(path.read_text())["spec"]["versions"] if each["name"] == version]
    jsonschema.Draft7Validator(closed(definition["schema"]["openAPIV3Schema"])).validate(resource)
    if resource["kind"] == "PrometheusRule":
        subprocess.run(["promtool", "check", "rules", "/dev/stdin"], input=yaml.dump(resource["spec"]), text=True, check=True)


objects = {}
for resource in filter(None, yaml.safe_load_all(sys.stdin)):
    kind, name = resource["kind"], resource["metadata"]["name"]
    objects[kind, name] = resource
    validate(resource)
    assert resource["metadata"]["labels"]["app.kubernetes.io/part-of"] == "holdfast", f"{kind} {name} has no labels"
    print(f"valid: {kind} {name}")

if objects["PrometheusRule", "holdfast"]["spec"] != yaml.safe_load(pathlib.Path("deploy/monitoring/alerts.yml").read_text()):
    sys.exit("deploy/kubernetes/monitoring/rules.yaml differs from deploy/monitoring/alerts.yml: run verification/kubernetes/copy-rules")
